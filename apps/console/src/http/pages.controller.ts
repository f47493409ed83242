import { Controller, Get, Inject, Query, Redirect, Res } from '@nestjs/common';
import { eventIdSchema } from '@seatlog/booking';
import { CONFIGURATION } from '@seatlog/service/nest';
import { Pages } from '@seatlog/service/pages';
import type { FastifyReply } from 'fastify';
import type { ClusterConfiguration } from '../configuration.ts';

const SECTIONS = ['sale', 'control', 'orders', 'mailbox', 'cluster', 'topics', 'groups', 'lab', 'walk'];

@Controller()
export class PagesController {
  readonly #pages: Pages;

  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<
      ClusterConfiguration,
      'PAGES_FOLDER' | 'SHOP_URL' | 'MAP_URL' | 'PUBLIC_MAP_URL'
    >,
  ) {
    const { PAGES_FOLDER, MAP_URL, PUBLIC_MAP_URL = MAP_URL } = configuration;
    const origins = PUBLIC_MAP_URL === undefined ? [] : [new URL(PUBLIC_MAP_URL).origin];
    this.#pages = new Pages(PAGES_FOLDER, { 'connect-src': origins });
  }

  @Get(SECTIONS.flatMap((section) => [section, `${section}/*`]))
  page(@Res() reply: FastifyReply): void {
    this.#pages.send(reply, { file: 'index.html' });
  }

  @Get()
  @Redirect(undefined, 302)
  home(): { readonly url: string } {
    return { url: this.configuration.SHOP_URL === undefined ? '/cluster' : '/sale' };
  }

  @Get('shop')
  @Redirect(undefined, 302)
  shop(@Query('event', { schema: eventIdSchema.optional() }) eventId?: string): { readonly url: string } {
    const { SHOP_URL = '/' } = this.configuration;
    return { url: eventId === undefined ? SHOP_URL : `${SHOP_URL.replace(/\/$/, '')}/hall/${eventId}` };
  }
}
