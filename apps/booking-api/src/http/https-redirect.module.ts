import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { HttpAdapter } from './http-adapter.ts';

/**
 * Sends the buyers of a public shop from plain HTTP to HTTPS, because not every proxy does. Probes, the console and load
 * tests reach the API without a proxy, so their requests have no `X-Forwarded-Proto`.
 */
@Module({})
export class HttpsRedirectModule implements OnModuleInit {
  constructor(
    @Inject(HttpAdapterHost) private readonly adapterHost: HttpAdapterHost<HttpAdapter>,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PUBLIC_SHOP' | 'SHOP_URL'>,
  ) {}

  onModuleInit(): void {
    const { PUBLIC_SHOP, SHOP_URL } = this.configuration;
    if (!PUBLIC_SHOP) return;
    // The request has only the port of plain HTTP.
    const port = SHOP_URL?.startsWith('https:') ? new URL(SHOP_URL).port : '';
    this.adapterHost.httpAdapter.getInstance().addHook('onRequest', ({ headers, hostname, url }, reply, proceed) => {
      if (headers['x-forwarded-proto'] !== 'http') return proceed();
      // A cache in front of the shop may not tell the two protocols apart.
      void reply.header('cache-control', 'private').redirect(`https://${hostname}${port && `:${port}`}${url}`, 308);
    });
  }
}
