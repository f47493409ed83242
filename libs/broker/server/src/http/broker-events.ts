import type { ServerResponse } from 'node:http';
import { type Cancel, EventStream, type ServerSentEvent } from '@seatlog/runtime';
import type { BrokerChange, NodeReport, RecordTimes } from '@seatlog/view-contracts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';
import { ReplicaReporter } from './replica-reporter.ts';

/** Clients detect a stalled broker by the absence of its `node` events. */
const NODE_REPORT_MS = 500;
/** Events are still collected for this long after the last client has left, so that it can resume. */
const LINGER_MS = 60_000;

interface Watch {
  readonly stream: EventStream;
  readonly reporter: ReplicaReporter;
}

/** `GET /events`. Without clients, no observer is attached to the replicas and no timer runs. */
export class BrokerEvents {
  readonly #services: BrokerServices;
  readonly #describeNode: () => NodeReport;
  #watch: Watch | null = null;
  #cancelReport: Cancel | null = null;

  constructor(services: BrokerServices, describeNode: () => NodeReport) {
    this.#services = services;
    this.#describeNode = describeNode;
  }

  /** `after` is the id of the last event that the client has received. */
  connect(response: ServerResponse, after?: string): void {
    this.#watch ??= this.#start();
    this.#watch.stream.connect(response, after);
  }

  /** The times of a record are known only if events were being collected when it was appended and committed. */
  timesOf(partition: ReadablePartition, offset: number): RecordTimes {
    return (
      this.#watch?.reporter.timesOf(partition, offset) ?? { appendedAt: null, committedAt: null, wasLeader: false }
    );
  }

  stop(): void {
    this.#cancelReport?.();
    this.#watch?.reporter.stop();
    this.#watch?.stream.close();
    this.#watch = null;
  }

  #start(): Watch {
    const stream: EventStream = new EventStream({
      snapshot: () => this.#toEvent({ type: 'snapshot', node: this.#describeNode(), reports: reporter.reports }),
    });
    const reporter = new ReplicaReporter(this.#services, (change) => stream.publish(this.#toEvent(change)));
    this.#scheduleReport(stream, 0);
    return { stream, reporter };
  }

  #scheduleReport(stream: EventStream, unwatchedMs: number): void {
    this.#cancelReport = this.#services.timers.schedule(NODE_REPORT_MS, () => {
      const isWatched = stream.clientCount > 0;
      if (!isWatched && unwatchedMs >= LINGER_MS) return this.stop();
      stream.publish(this.#toEvent({ type: 'node', node: this.#describeNode() }));
      this.#scheduleReport(stream, isWatched ? 0 : unwatchedMs + NODE_REPORT_MS);
    });
  }

  #toEvent(change: BrokerChange): ServerSentEvent {
    return { type: change.type, data: { at: this.#services.clock.now(), ...change } };
  }
}
