/**
 * One batch of one partition. Records are encoded when they are appended. The header (producer id, sequence number,
 * checksum) is written when the batch is sent, and again if its sequence number changes.
 */
import type { MemoryRecordsBuilder, RecordHeaderInput } from '@seatlog/kafka-protocol';
import { KafkaClientError } from '../errors.ts';
import type { Delivery, WrittenBatch } from './deliveries.ts';

export interface ProducerState {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
}

const NO_PRODUCER_STATE: ProducerState = { producerId: -1, producerEpoch: -1, baseSequence: -1 };

export class ProducerBatch {
  /** Position in the order of the partition. The halves of a split batch share its `ordinalWidth`. */
  readonly ordinal: number;
  readonly ordinalWidth: number;
  readonly createdAt: number;
  /** Time at which the delivery fails with a timeout. */
  readonly deadline: number;
  readonly writer: MemoryRecordsBuilder;
  /** Number of times that it was sent. */
  attempts = 0;
  /** Whether the log may contain the batch although no response confirms it. */
  maybeWritten = false;
  /** Index among the numbered batches of the partition. */
  sequenceIndex = 0;
  lastError: KafkaClientError | null = null;
  #producerState: ProducerState = NO_PRODUCER_STATE;
  readonly #deliveries: Delivery[] = [];
  #bytes: Uint8Array | null = null;
  #isSettled = false;

  constructor(
    writer: MemoryRecordsBuilder,
    createdAt: number,
    deadline: number,
    position: { readonly ordinal: number; readonly ordinalWidth: number },
  ) {
    this.ordinal = position.ordinal;
    this.ordinalWidth = position.ordinalWidth;
    this.createdAt = createdAt;
    this.deadline = deadline;
    this.writer = writer;
  }

  get recordCount(): number {
    return this.writer.recordCount;
  }

  get sizeInBytes(): number {
    return this.writer.sizeInBytes;
  }

  get producerState(): ProducerState {
    return this.#producerState;
  }

  get hasSequence(): boolean {
    return this.#producerState.baseSequence >= 0;
  }

  /** Whether the deliveries have been notified. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  append(
    timestamp: number,
    key: Uint8Array | string | null,
    value: Uint8Array | string | null,
    headers: readonly RecordHeaderInput[] | undefined,
  ): boolean {
    return this.writer.append(timestamp, key, value, headers);
  }

  /** Adds a delivery, unless it is the last one already. */
  addDelivery(delivery: Delivery): void {
    if (this.#deliveries.at(-1) !== delivery) this.#deliveries.push(delivery);
  }

  setProducerState(producerState: ProducerState): void {
    this.#producerState = producerState;
    this.#bytes = null;
  }

  resetProducerState(): void {
    this.setProducerState(NO_PRODUCER_STATE);
  }

  /** Returns the encoded batch. */
  bytes(compression: number, isTransactional = false): Uint8Array {
    this.#bytes ??= this.writer.build({ compression, isTransactional, ...this.#producerState });
    return this.#bytes;
  }

  settleWritten(writtenBatch: WrittenBatch): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    for (const delivery of this.#deliveries) delivery.complete(writtenBatch);
  }

  settleFailed(error: KafkaClientError, partition: number | null): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    for (const delivery of this.#deliveries) delivery.fail(error, partition);
  }

  /** Marks the batch as settled without notifying its deliveries, and returns them for the batches that replace it. */
  takeDeliveries(): readonly Delivery[] {
    this.#isSettled = true;
    return this.#deliveries;
  }
}
