import type { BatchLoop } from './batch-loop.ts';
import type { TakenBatch } from './taken-batch.ts';
import type { ConsumedBatch, ConsumedRecord } from '../types.ts';

/**
 * A batch as the application sees it. It is a class because an object literal with a getter keeps its records alive
 * until the next full garbage collection, which costs a fast consumer a third of its speed.
 */
export class LoopBatch implements ConsumedBatch {
  readonly topic: string;
  readonly partition: number;
  readonly records: readonly ConsumedRecord[];
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly nextOffset: number;
  readonly highWatermark: number;
  readonly signal: AbortSignal;
  readonly markProcessed: (count: number) => void;
  readonly commit: () => Promise<void>;
  readonly #batch: TakenBatch;
  readonly #loop: BatchLoop;

  constructor(batch: TakenBatch, loop: BatchLoop, methods: Pick<ConsumedBatch, 'markProcessed' | 'commit'>) {
    const { reader, taken } = batch;
    this.topic = reader.topic;
    this.partition = reader.partition;
    this.records = taken.records;
    this.firstOffset = batch.firstOffset;
    this.lastOffset = (taken.records.at(-1) as ConsumedRecord).offset;
    this.nextOffset = taken.nextOffset;
    this.highWatermark = taken.highWatermark;
    this.signal = reader.abort.signal;
    this.markProcessed = methods.markProcessed;
    this.commit = methods.commit;
    this.#batch = batch;
    this.#loop = loop;
  }

  get isInterrupted(): boolean {
    return this.#loop.isInterrupted(this.#batch);
  }
}
