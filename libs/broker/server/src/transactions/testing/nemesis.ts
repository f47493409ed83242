import { type AnyApi, apis, type RequestOf } from '@seatlog/kafka-protocol';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { EPOCH_BUMP_VERSION } from '@seatlog/transaction-coordinator';
import type { InterceptedRequest } from '../../requests/request-interceptor.ts';
import { REQUEST_TIMEOUT_MS } from './client-process.ts';
import { BROKERS, CONTROLLER, postpone, type TransactionCluster } from './transaction-cluster.ts';
import { VERSION_1_CLIENT } from './workload.ts';

const DISTURBED_APIS = new Set<AnyApi>([
  apis.produce,
  apis.initProducerId,
  apis.addPartitionsToTxn,
  apis.addOffsetsToTxn,
  apis.txnOffsetCommit,
  apis.endTxn,
  apis.writeTxnMarkers,
  apis.consumerGroupHeartbeat,
]);

export const MAX_DELAY_MS = 2 * REQUEST_TIMEOUT_MS;

const BROKER_FAULTS = ['process', 'power', 'stop', 'pause', 'isolate', 'cut'] as const;

/** Delays single requests, loses responses, evicts fetch sessions, and disables one broker at a time. */
export class CoordinatorNemesis {
  /** Number of requests that the brokers have received. */
  requests = 0;
  isActive = true;
  readonly #cluster: TransactionCluster;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;
  /** One in this many requests suffers a fault. */
  readonly #rarity: number;

  constructor(cluster: TransactionCluster, random: SeededRandom, trace: (line: string) => void) {
    this.#cluster = cluster;
    this.#random = random;
    this.#trace = trace;
    this.#rarity = 6 + random.below(30);
    cluster.intercept = (id, request) => this.#intercept(id, request);
  }

  /** Disables a broker while `meanwhile` runs. */
  async disturbBroker(
    meanwhile: () => Promise<void>,
    faults: readonly (typeof BROKER_FAULTS)[number][] = BROKER_FAULTS,
  ): Promise<void> {
    const cluster = this.#cluster;
    const [id = 1, ...others] = this.#random.shuffled(BROKERS);
    const [fault = 'pause'] = this.#random.shuffled(faults);
    // A power failure of the last in-sync replica may lose acknowledged records (R20).
    if (fault === 'power') await cluster.until(() => cluster.smallestIsrSize > 1, 'every ISR has two members');
    this.#trace(`FAULT ${fault} ${id}`);
    if (fault === 'pause') cluster.pause(id);
    else if (fault === 'stop') await cluster.stop(id);
    else if (fault === 'cut') for (const other of others) cluster.cuts.cut(other, id);
    else if (fault === 'isolate') cluster.cuts.cut(id, CONTROLLER);
    else cluster.kill(id, fault);
    await meanwhile();
    this.#trace(`REPAIR ${id}`);
    cluster.cuts.heal();
    cluster.resume(id);
    if (cluster.node(id).running === null) await cluster.start([id]);
    // A second power failure before the repair could lose acknowledged records.
    if (fault !== 'power') return;
    await cluster.until(
      () => cluster.replicas.every(({ isr }) => isr.length === BROKERS.length),
      'all replicas are in sync',
    );
  }

  #intercept(id: number, request: InterceptedRequest): void {
    const { api, context } = request;
    this.requests += 1;
    if (api === apis.apiVersions && context.clientId === VERSION_1_CLIENT) {
      request.handle((response) => request.respond({ ...response, finalizedFeatures: [] }));
    } else if (this.isActive && api === apis.fetch) {
      this.#disturbFetch(id, request);
    } else if (this.isActive && DISTURBED_APIS.has(api) && this.#random.oneIn(this.#rarity)) {
      this.#disturbRequest(id, request);
    } else {
      request.handle(request.respond);
    }
  }

  #disturbFetch(id: number, request: InterceptedRequest): void {
    const cache = this.#cluster.services(id)?.fetchSessions;
    if (cache !== undefined && this.#random.oneIn(4 * this.#rarity)) {
      this.#trace(`FAULT ${id} evicts a fetch session`);
      for (const session of this.#random.shuffled([...cache.sessions.values()]).slice(0, 1)) cache.close(session);
    }
    if (this.#random.oneIn(2 * this.#rarity)) {
      request.handle(() => {
        this.#trace(`FAULT Fetch response of ${id} to ${request.context.clientId} is lost`);
        request.respond(null);
        request.context.closeConnection('closed by the nemesis');
      });
      return;
    }
    // Replication takes time, so that faults meet writes that are not replicated yet.
    this.#after(id, this.#random.below(15), postpone(request));
  }

  #disturbRequest(id: number, request: InterceptedRequest): void {
    if (request.api === apis.consumerGroupHeartbeat && this.#random.oneIn(3)) this.#outdateEpoch(id, request);
    const delayMs = this.#random.below(MAX_DELAY_MS);
    const isLate = this.#random.oneIn(2) && canOvertake(request);
    const disconnects = this.#random.oneIn(2);
    this.#trace(
      `FAULT ${request.api.name} ${isLate ? 'request' : 'response'} at ${id}: ${delayMs} ms${disconnects ? ', disconnected' : ''}`,
    );
    if (isLate) this.#after(id, delayMs, postpone(request));
    else request.handle((response) => this.#after(id, delayMs, () => request.respond(response)));
    if (disconnects) request.context.closeConnection('closed by the nemesis');
  }

  /** Makes a heartbeat look like that of a member which has missed responses, so that its coordinator may fence it. */
  #outdateEpoch(id: number, request: InterceptedRequest): void {
    const heartbeat = request.body as RequestOf<typeof apis.consumerGroupHeartbeat>;
    const memberEpoch = heartbeat.memberEpoch - 1 - this.#random.below(2);
    if (memberEpoch <= 0) return;
    this.#trace(`FAULT a heartbeat at ${id} has epoch ${memberEpoch} instead of ${heartbeat.memberEpoch}`);
    Object.assign(heartbeat, { memberEpoch });
  }

  #after(id: number, delayMs: number, action: () => void): void {
    const { process, running } = this.#cluster.node(id);
    process?.ports.timers.schedule(delayMs, () => {
      if (running === null || this.#cluster.node(id).running === running) action();
    });
  }
}

/**
 * Returns whether a retry may overtake the request. In version 1, nothing protects the next
 * transaction from a marker that arrives after its own retry (KIP-1228). Heartbeats have no sequence number either,
 * so a coordinator cannot recognize an outdated list of partitions.
 */
function canOvertake({ api, body }: InterceptedRequest): boolean {
  if (api !== apis.writeTxnMarkers) return api !== apis.consumerGroupHeartbeat;
  const { markers } = body as RequestOf<typeof apis.writeTxnMarkers>;
  return markers.every(({ transactionVersion }) => transactionVersion >= EPOCH_BUMP_VERSION);
}
