/**
 * Loads one partition of a coordinator, from its start to the log end offset at the time of the election. Reads
 * one slice per turn of the event loop, because a long log would block all other requests.
 *
 * Loading is complete only when the high watermark has reached that offset too, because only replicated data may be
 * served.
 */
import { batchesIn } from '@seatlog/kafka-protocol';
import type { Turns } from '@seatlog/runtime';
import type { ReadablePartition } from '../replicas/readable-partition.ts';

/**
 * Upper bound for the load buffer size, because reading one slice blocks the event loop. 1 MiB takes some tens
 * of milliseconds.
 */
const MAX_SLICE_BYTES = 1024 * 1024;

export interface LoaderEvents {
  readonly replay: (batch: Uint8Array) => void;
  readonly loaded: () => void;
  readonly failed: (error: unknown) => void;
}

export class PartitionLoader {
  readonly #partition: ReadablePartition;
  readonly #turns: Turns;
  readonly #sliceBytes: number;
  readonly #events: LoaderEvents;
  readonly #end: number;
  #position: number;
  #isStopped = false;

  constructor(partition: ReadablePartition, turns: Turns, bufferBytes: number, events: LoaderEvents) {
    this.#partition = partition;
    this.#turns = turns;
    this.#sliceBytes = Math.min(bufferBytes, MAX_SLICE_BYTES);
    this.#events = events;
    this.#end = partition.logEndOffset;
    this.#position = partition.logStartOffset;
  }

  start(): void {
    this.#turns.defer(() => this.#loadNextSlice());
  }

  stop(): void {
    this.#isStopped = true;
    this.#partition.delayedFetches.unwatch(this.#watcher);
  }

  /** Continues after `failed`, with the slice that could not be read. */
  retry(): void {
    this.#isStopped = false;
    this.start();
  }

  #loadNextSlice(): void {
    if (this.#isStopped) return;
    try {
      if (this.#position < this.#end) this.#readSlice();
    } catch (error) {
      this.stop();
      this.#events.failed(error);
      return;
    }
    if (this.#position < this.#end) this.#turns.defer(() => this.#loadNextSlice());
    else this.#finishWhenReplicated();
  }

  #readSlice(): void {
    const read = this.#partition.read(this.#position, { maxBytes: this.#sliceBytes, bound: 'log-end' });
    for (const bytes of read.records) {
      for (const batch of batchesIn(bytes)) this.#events.replay(batch);
    }
    // No records before the end: the log was truncated in the meantime. The next leader epoch loads it again.
    this.#position = read.records.length === 0 ? this.#end : read.nextOffset;
    read.release();
  }

  #finishWhenReplicated(): void {
    if (this.#partition.highWatermark < this.#end) {
      this.#partition.delayedFetches.watchHighWatermark(this.#watcher);
      return;
    }
    this.stop();
    this.#events.loaded();
  }

  readonly #watcher = {
    dataAvailable: (): void => this.#checkHighWatermark(),
    changed: (): void => this.#checkHighWatermark(),
  };

  #checkHighWatermark(): void {
    if (!this.#isStopped && this.#partition.highWatermark >= this.#end) this.#finishWhenReplicated();
  }
}
