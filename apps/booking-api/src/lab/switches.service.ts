import { Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { type ApiSwitches, apiSwitchesSchema } from '@seatlog/contracts';
import { askPeers, findPeers, type PeerResponse } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { QueueLogService } from '../waiting-room/queue-log.service.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';
import { LabPublisher } from './lab-publisher.ts';
import { ProducerSwitches } from './producer-switches.ts';

/** Below the time for which the control room waits. */
const PEER_TIMEOUT_MS = 4000;

/** What the control room changes in the API processes, until the last of them ends (L12). */
@Injectable()
export class SwitchesService implements OnApplicationBootstrap {
  #changes: ApiSwitches = {};

  constructor(
    private readonly producer: ProducerSwitches,
    private readonly publisher: LabPublisher,
    private readonly direct: DirectReservationWriter,
    private readonly queues: QueueLogService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'OPERATOR_SECRET' | 'PEER_URLS'>,
  ) {}

  /** A process that joins a running shop takes over its changes. It does not listen yet, so only the others respond. */
  async onApplicationBootstrap(): Promise<void> {
    for (const { outcome, body } of await this.#askPeers({}))
      if (outcome === 'ok') this.changeHere(apiSwitchesSchema.parse(JSON.parse(body)));
  }

  get current(): ApiSwitches {
    return {
      acks: this.producer.acks,
      ...(this.producer.key === 'user' ? {} : { key: this.producer.key }),
      partitions: this.producer.partitions,
      eventWithoutQueue: this.queues.eventWithoutQueue,
      eventWithoutLog: this.publisher.eventWithoutLog,
      workPerSeatMs: this.direct.workPerSeatMs,
    };
  }

  /** Rejects if a process that may be running has not confirmed the change. The others keep it. */
  async changeEverywhere(switches: ApiSwitches): Promise<void> {
    if (Object.keys(switches).length === 0) return;
    this.changeHere(switches);
    const failed = (await this.#askPeers(switches)).find(({ outcome }) => outcome === 'failed');
    if (failed !== undefined)
      throw new BookingProblem('OVERLOADED', `The API process at ${failed.address} has not confirmed the change`);
  }

  /** Returns all changes so far. The other switches have the values of this process's variables. */
  changeHere(switches: ApiSwitches): ApiSwitches {
    const { acks, key, partitions, eventWithoutQueue, eventWithoutLog, workPerSeatMs } = switches;
    if (acks !== undefined) this.producer.acks = acks;
    if (key !== undefined) this.producer.key = key;
    if (partitions !== undefined) this.producer.partitions = partitions;
    if (eventWithoutQueue !== undefined) this.queues.eventWithoutQueue = eventWithoutQueue;
    if (eventWithoutLog !== undefined) this.publisher.eventWithoutLog = eventWithoutLog;
    if (workPerSeatMs !== undefined) this.direct.workPerSeatMs = workPerSeatMs;
    this.#changes = { ...this.#changes, ...switches };
    return this.#changes;
  }

  async #askPeers(switches: ApiSwitches): Promise<PeerResponse[]> {
    const { OPERATOR_SECRET, PEER_URLS } = this.configuration;
    return askPeers(await findPeers(PEER_URLS), '/lab/switches/process', {
      method: 'PATCH',
      headers: { authorization: `Bearer ${OPERATOR_SECRET}`, 'content-type': 'application/json' },
      body: JSON.stringify(switches),
      signal: AbortSignal.timeout(PEER_TIMEOUT_MS),
    });
  }
}
