import { Readable } from 'node:stream';
import { Controller, Get, Inject, NotFoundException, Post, Req, Res, UseGuards } from '@nestjs/common';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Configuration } from '../configuration.ts';
import { type ControlRequest, requestControl } from '../http/request-control.ts';
import { LabModeGuard } from '../http/lab-mode.guard.ts';
import { StreamService } from '../stream/stream.service.ts';

const INTERVAL_MS = 500;
const NO_LAB = 'This console has no lab. Use `seatlog demo`, or run `seatlog lab` in a terminal.';
const REPORT_POLICY = "default-src 'none'; style-src 'unsafe-inline'";

/**
 * Forwards requests to the lab of the stage. A run survives this console, but not the stage.
 * `seatlog lab resume` continues it.
 */
@Controller('api/lab')
export class LabController {
  constructor(
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'STAGE_URL' | 'STAGE_KEY' | 'OPERATOR_SECRET'>,
    stream: StreamService,
  ) {
    stream.poll('lab', INTERVAL_MS, async (id) => (await this.#request(`/lab/runs/${encodeURIComponent(id)}`)).json());
  }

  @Get('*')
  read(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.#forward(request, reply);
  }

  @Post('*')
  @UseGuards(LabModeGuard)
  change(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.#forward(request, reply);
  }

  async #forward({ method, url, body }: FastifyRequest, reply: FastifyReply): Promise<void> {
    const closed = new AbortController();
    reply.raw.once('close', () => closed.abort());
    const response = await this.#request(url.slice('/api'.length), {
      method,
      body,
      signal: closed.signal,
    });
    await reply
      .code(response.status)
      .header('content-type', response.headers.get('content-type'))
      .header('content-security-policy', REPORT_POLICY)
      .send(Readable.from(response.body ?? []));
  }

  #request(path: string, request: ControlRequest = {}): Promise<Response> {
    const { STAGE_URL, OPERATOR_SECRET = '', STAGE_KEY = OPERATOR_SECRET } = this.configuration;
    if (STAGE_URL === undefined) throw new NotFoundException(NO_LAB);
    const { origin } = new URL(STAGE_URL);
    const url = new URL(path, origin);
    // The key must not be sent anywhere else, whatever the path contains.
    if (!url.href.startsWith(`${origin}/lab/`)) throw new NotFoundException();
    return requestControl('The lab', url, STAGE_KEY, request);
  }
}
