/**
 * Assigns producer ids to the clients of this broker, from blocks that the controller has allocated. Requests wait for
 * the next block if the current one is used up; beyond `MAX_WAITING` they are rejected.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { ControllerRequests } from '../controller/controller-requests.ts';
import type { MetadataService } from './metadata-service.ts';

const MAX_WAITING = 10_000;
const BLOCK_TIMEOUT_MS = 10_000;

export class ProducerIdManager {
  readonly #metadata: MetadataService;
  readonly #controller: ControllerRequests;
  #next = 0;
  /** Exclusive end of the current block. */
  #end = 0;
  #waiting: (() => void)[] = [];

  constructor(metadata: MetadataService, controller: ControllerRequests) {
    this.#metadata = metadata;
    this.#controller = controller;
  }

  /** Returns a new, unique producer id; null if the block is used up. */
  tryGenerateProducerId(): number | null {
    if (this.#next < this.#end) return this.#next++;
    if (this.#waiting.length === 0) this.whenAvailable(() => {});
    return null;
  }

  /** Calls `done` when an id is available, or when the attempt to get the next block has failed. */
  whenAvailable(done: () => void): void {
    if (this.#next < this.#end || this.#waiting.length >= MAX_WAITING) {
      done();
      return;
    }
    this.#waiting.push(done);
    if (this.#waiting.length === 1) this.#requestNextBlock();
  }

  #requestNextBlock(): void {
    const { nodeId, image } = this.#metadata;
    const request = { brokerId: nodeId, brokerEpoch: image.brokers.get(nodeId)?.epoch ?? -1 };
    this.#controller.send(apis.allocateProducerIds, 0, request, { timeoutMs: BLOCK_TIMEOUT_MS }, (outcome) => {
      const waiting = this.#waiting;
      this.#waiting = [];
      if (outcome.type === 'failed' || outcome.response.errorCode !== ErrorCode.NONE) {
        for (const done of waiting) done();
        return;
      }
      const { producerIdStart, producerIdLen } = outcome.response;
      this.#next = producerIdStart;
      this.#end = producerIdStart + producerIdLen;
      for (const done of waiting) this.whenAvailable(done);
    });
  }
}
