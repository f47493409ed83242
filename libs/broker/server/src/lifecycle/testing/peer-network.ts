/**
 * The connections between nodes. Each message takes its time, and keeps its place in its connection as with TCP. A
 * request that its sender has given up can therefore still arrive, also after its own retry.
 */
import {
  type AnyApi,
  apiByKey,
  apis,
  batchesIn,
  decodeRequestBody,
  decodeRequestHeader,
  decodeResponse,
  FrameSplitter,
  RECORD_BATCH_OVERHEAD,
  type RequestHeader,
} from '@seatlog/kafka-protocol';
import type { ByteStream, ConnectAddress, ConnectingReceiver, Network, Timers } from '@seatlog/runtime';
import type { SeededRandom } from '@seatlog/runtime/testing';
import type { BrokerPorts } from '../../broker-ports.ts';
import { nodeAt } from '../../testing/memory-cluster.ts';
import { METADATA_FETCH, type NetworkProfile, pick } from './profile.ts';

/** Gets each request of an API when it is sent. Returns the check of its response. */
export type PeerObserver = (request: unknown, from: number, to: number) => (response: unknown) => void;

interface SentRequest {
  readonly header: RequestHeader;
  /** The name of its API, or `METADATA_FETCH`. */
  readonly name: string;
  readonly check: ((frame: Uint8Array) => void) | undefined;
}

const SIZE_BYTES = 4;

export class PeerNetwork {
  isFaulty = false;
  readonly observers = new Map<AnyApi, PeerObserver>();
  readonly #profile: NetworkProfile;
  readonly #random: SeededRandom;

  constructor(profile: NetworkProfile, random: SeededRandom) {
    this.#profile = profile;
    this.#random = random;
  }

  networkOf(id: number, ports: BrokerPorts): Network {
    const { network } = ports;
    return {
      hostname: () => network.hostname(),
      listen: (address, events) => network.listen(address, events),
      connect: (address, receiver) => this.#connect(id, ports, address, receiver),
    };
  }

  #connect(
    id: number,
    { network, timers }: BrokerPorts,
    address: ConnectAddress,
    receiver: ConnectingReceiver,
  ): ByteStream {
    const [outgoing, incoming] = [new DelayLine(timers), new DelayLine(timers)];
    const sent: SentRequest[] = [];
    const end = (hasTimedOut = false): void => {
      incoming.close();
      stream.destroy();
      receiver.ended(hasTimedOut);
    };
    const splitter = new FrameSplitter((frame) => {
      const request = sent.shift() as SentRequest;
      request.check?.(frame);
      if (this.#isUnreliable(request) && this.#random.oneIn(request.name === apis.alterPartition.name ? 3 : 8))
        return incoming.pass(0, end);
      const bytes = Buffer.concat([frame], SIZE_BYTES + frame.length).copyWithin(SIZE_BYTES, 0);
      bytes.writeInt32BE(frame.length);
      this.#maybeCorrupt(request, bytes.subarray(SIZE_BYTES));
      return incoming.pass(this.#delayOf(request), () => receiver.received(bytes, bytes.length));
    });
    const stream = network.connect(address, {
      ...receiver,
      received: (memory, length) => splitter.receive(memory, length),
      ended: (hasTimedOut) => incoming.pass(0, () => end(hasTimedOut)),
    });
    return {
      ...stream,
      write: (parts, bytes, written) => {
        const request = this.#observe(Buffer.concat(parts).subarray(SIZE_BYTES), id, nodeAt(address.port));
        sent.push(request);
        outgoing.pass(this.#delayOf(request), () => stream.write(parts, bytes, written));
      },
      destroy: () => {
        incoming.close();
        outgoing.pass(0, () => stream.destroy());
      },
    };
  }

  #observe(frame: Uint8Array, from: number, to: number): SentRequest {
    const header = decodeRequestHeader(frame);
    const api = apiByKey(header.apiKey) as AnyApi;
    const check = this.observers.get(api)?.(decodeRequestBody(api, header, frame), from, to);
    return {
      header,
      name: api === apis.fetch && header.clientId?.startsWith('raft') === true ? METADATA_FETCH : api.name,
      check: check && ((response) => check(decodeResponse(api, header.apiVersion, response).body)),
    };
  }

  #isUnreliable({ name }: SentRequest): boolean {
    return this.isFaulty && this.#profile.unreliableApis.includes(name);
  }

  #delayOf(request: SentRequest): number {
    const { maxLatencyMs, maxSlowMs } = this.#profile;
    if (!this.isFaulty) return 0;
    return this.#random.below(this.#isUnreliable(request) && this.#random.oneIn(3) ? maxSlowMs : maxLatencyMs);
  }

  #maybeCorrupt({ name, header }: SentRequest, frame: Uint8Array): void {
    if (!this.isFaulty || !this.#profile.corruptsRecords || name !== apis.fetch.name || !this.#random.oneIn(10)) return;
    const { responses } = decodeResponse(apis.fetch, header.apiVersion, frame).body;
    const records = responses.flatMap(({ partitions }) => partitions.flatMap(({ records }) => records ?? []));
    const batches = records.flatMap((bytes) => [...batchesIn(bytes)]);
    if (batches.length > 0) flipBit(pick(this.#random, batches), this.#random);
  }
}

/** Damages the records of a batch, so that only its checksum shows it. */
export function flipBit(batch: Uint8Array, random: SeededRandom): void {
  const at = Math.min(batch.length - 1, RECORD_BATCH_OVERHEAD + random.below(batch.length - RECORD_BATCH_OVERHEAD));
  batch[at] = (batch[at] ?? 0) ^ (1 << random.below(8));
}

/** Runs actions in their order, each after its delay or later. */
class DelayLine {
  readonly #timers: Timers;
  #waiting: { isDue: boolean; readonly action: () => void }[] = [];
  #isClosed = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  pass(delayMs: number, action: () => void): void {
    if (this.#isClosed) return;
    const entry = { isDue: false, action };
    this.#waiting.push(entry);
    const release = (): void => {
      entry.isDue = true;
      while (this.#waiting[0]?.isDue === true) this.#waiting.shift()?.action();
    };
    if (delayMs === 0) release();
    else this.#timers.schedule(delayMs, release);
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting = [];
  }
}
