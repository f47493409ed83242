import type { Consumer, ConsumerOptions, TopicPartition } from '@seatlog/kafka-client';
import type { ClientProcess } from '../../transactions/testing/client-process.ts';

/** A real consumer with the consumer protocol. It owns a partition from the start of `onAssigned` to the end of `onRevoked`. */
export class SimulatedMember {
  readonly process: ClientProcess;
  readonly consumer: Consumer;
  readonly owned = new Set<string>();
  /** The callbacks so far, such as `assigned in-0,in-1`. */
  readonly events: string[] = [];
  error: unknown = null;
  /** Durations of a callback and of a batch, in milliseconds. */
  callbackMs = 0;
  batchMs = 0;
  onEvent = (_event: string): void => {};

  constructor(process: ClientProcess, options: ConsumerOptions) {
    this.process = process;
    this.consumer = process.client.consumer({
      groupId: 'workers',
      groupProtocol: 'consumer',
      topics: ['in'],
      autoOffsetReset: 'earliest',
      onAssigned: (partitions) => this.#callback('assigned', partitions),
      onRevoked: (partitions) => this.#callback('revoked', partitions),
      onLost: (partitions) => this.#callback('lost', partitions),
      ...options,
    });
    this.#consume().catch((error: unknown) => {
      this.error = error;
    });
  }

  async #consume(): Promise<void> {
    for await (const _batch of this.consumer.batches()) await this.process.sleep(this.batchMs);
  }

  async #callback(type: 'assigned' | 'revoked' | 'lost', partitions: readonly TopicPartition[]): Promise<void> {
    if (type === 'revoked') await this.process.sleep(this.callbackMs);
    const names = partitions.map(({ topic, partition }) => `${topic}-${partition}`);
    for (const name of names) this.owned[type === 'assigned' ? 'add' : 'delete'](name);
    const event = `${type} ${names.join()}`;
    this.events.push(event);
    this.onEvent(event);
    if (type === 'assigned') await this.process.sleep(this.callbackMs);
  }
}
