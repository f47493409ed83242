import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { MAX_TURN_WAITS, TURN_WAIT_MS } from '@seatlog/contracts/queue-progress';
import { HealthRegistry } from '@seatlog/service';
import type { FastifyRequest } from 'fastify';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { timeAtGate } from '../overload/shed-load.ts';
import type { Visitor } from './entrance.service.ts';
import { QueueLogService } from './queue-log.service.ts';

/** Each request checks at its own times, so the buyers of a round do not enter the shop in the same moment. */
const CHECK_MS = 800;
/** The other connections stay free for shoppers and newcomers. */
const SHARE_OF_CONNECTIONS = 0.25;
/** The preference `wait` of RFC 7240, in seconds. */
const WAIT = /(?:^|,)\s*wait\s*=\s*"?(\d+)/i;

/** Holds back a request for a place until its turn has come, which is cheaper than polls, and tells the buyer sooner (Q10). */
@Injectable()
export class TurnWaits {
  #sleeping = 0;

  constructor(
    private readonly log: QueueLogService,
    private readonly health: HealthRegistry,
    private readonly adapterHost: HttpAdapterHost<HttpAdapter>,
  ) {}

  /** Returns whether it has waited, and the buyer is still connected. One who has left must not count as having entered. */
  async wait(visitor: Visitor, { headers, raw }: FastifyRequest): Promise<boolean> {
    const wantedMs = 1000 * Number(WAIT.exec(String(headers['prefer']))?.[1] ?? 0);
    // The time in the line counts, because both together could exceed the timeout of a proxy.
    const end = performance.now() + Math.min(wantedMs, TURN_WAIT_MS) - timeAtGate(raw);
    let hasWaited = false;
    while (performance.now() < end && this.#mayWait(visitor)) {
      this.#sleeping += 1;
      hasWaited = await sleep(Math.max(0, Math.min(CHECK_MS, end - performance.now())), true);
      this.#sleeping -= 1;
      if (raw.socket.destroyed || raw.socket.writableEnded) return false;
    }
    return hasWaited;
  }

  #mayWait({ eventId, sessionId }: Visitor): boolean {
    const { limit } = this.adapterHost.httpAdapter.connections;
    if (this.health.isDraining || this.#sleeping >= Math.min(MAX_TURN_WAITS, SHARE_OF_CONNECTIONS * limit))
      return false;
    const queue = this.log.roomOf(eventId)?.queue;
    if (queue?.phase !== 'admitting') return false;
    const place = queue.placeOf(sessionId, Date.now());
    return place?.state === 'waiting' && queue.ahead(place.number ?? Infinity) < MAX_TURN_WAITS;
  }
}
