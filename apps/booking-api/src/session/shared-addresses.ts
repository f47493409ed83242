/**
 * Warns if many buyers seem to come from one address. That is usually the address of a load balancer, and the limits per
 * address then cannot tell a bot from the crowd. Only the requests show this, so no check of the settings can find it.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { AddressObserver } from '../http/client-address.ts';
import { SessionService } from './session.service.ts';

/** Only the first sessions of each interval are counted, so a crowd costs neither memory nor time. */
const SAMPLE = { sessions: 200, intervalMs: 3_600_000 };
/** More than a household has. A sample also reaches it if the buyers are divided among the addresses of twelve nodes. */
const MANY_SESSIONS = 16;

@Injectable()
export class SharedAddresses implements AddressObserver {
  readonly #sessions = new Set<string>();
  readonly #sessionsByAddress = new Map<string, number>();
  #sampledSince = -Infinity;
  #hasWarned = false;

  constructor(
    @Inject(SessionService) private readonly sessions: Pick<SessionService, 'identify'>,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CLIENT_ADDRESS_HEADER' | 'PUBLIC_SHOP'>,
    @Inject(LOGGER) private readonly logger: Pick<Logger, 'warn'>,
  ) {}

  observe(address: string, headers: IncomingHttpHeaders, now = performance.now()): void {
    const { CLIENT_ADDRESS_HEADER: header, PUBLIC_SHOP: isPublic } = this.configuration;
    // The browsers of a demo or a trial reach it without a proxy, and all from one machine.
    if (header === undefined || (headers[header] === undefined && !isPublic)) return;
    if (now - this.#sampledSince >= SAMPLE.intervalMs) this.#beginSample(now);
    if (this.#hasWarned || this.#sessions.size >= SAMPLE.sessions) return;
    const sessionId = this.sessions.identify(headers);
    if (sessionId === null || this.#sessions.has(sessionId)) return;
    this.#sessions.add(sessionId);
    const sessions = (this.#sessionsByAddress.get(address) ?? 0) + 1;
    this.#sessionsByAddress.set(address, sessions);
    if (sessions < MANY_SESSIONS) return;
    this.#hasWarned = true;
    this.logger.warn(
      { address, sessions, ofSessions: this.#sessions.size, header, isHeaderSent: headers[header] !== undefined },
      'many buyers come from one address; if it is that of a load balancer or a node, make the header in ' +
        "CLIENT_ADDRESS_HEADER end with the buyer's address (see docs/kubernetes.md#the-ingress-controller)",
    );
  }

  #beginSample(now: number): void {
    this.#sessions.clear();
    this.#sessionsByAddress.clear();
    this.#sampledSince = now;
    this.#hasWarned = false;
  }
}
