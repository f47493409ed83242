/**
 * Records a history as it happens. Each value must be sent only once, and `begin` must be called before the request is
 * sent, so that no effect precedes the start of its operation.
 */
import type {
  Action,
  HistoryEntry,
  History,
  Operation,
  OperationOutcome,
  PartitionName,
  PolledRecord,
  Repositioning,
} from './history.ts';

/** An operation that has not finished. Only the first of these calls has an effect. */
export interface OpenOperation {
  /** `offsets` has one entry per send action, in order; null if the broker returned no offset. */
  succeeded(offsets: readonly (number | null)[]): void;
  failed(): void;
  unknown(): void;
}

export class HistoryRecorder {
  readonly #entries: (RecordedOperation | Repositioning)[] = [];
  #position = 0;

  begin(process: string, actions: readonly Action[]): OpenOperation {
    const operation = new RecordedOperation(process, this.#nextPosition(), actions, () => this.#nextPosition());
    this.#entries.push(operation);
    return operation;
  }

  polled(process: string, partition: PartitionName, records: readonly PolledRecord[]): void {
    this.begin(process, [{ type: 'poll', partition, records }]).succeeded([]);
  }

  repositioned(process: string, partitions: readonly PartitionName[] | null): void {
    this.#entries.push({ type: 'repositioning', process, began: this.#nextPosition(), partitions });
  }

  get length(): number {
    return this.#entries.length;
  }

  get history(): History {
    return this.#entries;
  }

  entries(): IterableIterator<HistoryEntry> {
    return this.#entries.values();
  }

  #nextPosition(): number {
    this.#position += 1;
    return this.#position;
  }
}

class RecordedOperation implements Operation, OpenOperation {
  readonly type = 'operation';
  readonly process: string;
  readonly began: number;
  readonly #now: () => number;
  #ended: number | null = null;
  #outcome: OperationOutcome = 'unknown';
  #actions: readonly Action[];

  constructor(process: string, began: number, actions: readonly Action[], now: () => number) {
    this.process = process;
    this.began = began;
    this.#actions = actions;
    this.#now = now;
  }

  get ended(): number {
    return this.#ended ?? Number.POSITIVE_INFINITY;
  }

  get outcome(): OperationOutcome {
    return this.#outcome;
  }

  get actions(): readonly Action[] {
    return this.#actions;
  }

  succeeded(offsets: readonly (number | null)[]): void {
    if (!this.#end('ok')) return;
    let send = 0;
    this.#actions = this.#actions.map((action) =>
      action.type === 'poll' ? action : { ...action, offset: offsets[send++] ?? null },
    );
  }

  failed(): void {
    this.#end('failed');
  }

  unknown(): void {
    this.#end('unknown');
  }

  #end(outcome: OperationOutcome): boolean {
    if (this.#ended !== null) return false;
    this.#ended = this.#now();
    this.#outcome = outcome;
    return true;
  }
}
