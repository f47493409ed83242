/**
 * Records a history as it happens. Each value must be sent only once, and `begin` must be called before the request is
 * sent, so that no effect precedes the start of its operation.
 */
import type { Action, HistoryEntry, Operation, OperationOutcome, PartitionName, PolledRecord } from './history.ts';

/** An operation that has not finished. Only the first of these calls has an effect. */
export interface OpenOperation {
  /** `offsets` has one entry per send action, in order; null if the broker returned no offset. */
  succeeded(offsets: readonly (number | null)[]): void;
  failed(): void;
  unknown(): void;
}

export class HistoryRecorder {
  readonly history: HistoryEntry[] = [];
  #position = 0;

  begin(process: string, actions: readonly Action[]): OpenOperation {
    const began = ++this.#position;
    const operation: Operation = { type: 'operation', process, began, ended: Infinity, outcome: 'unknown', actions };
    const index = this.history.push(operation) - 1;
    const end = (outcome: OperationOutcome, final = actions): void => {
      if (this.history[index] === operation)
        this.history[index] = { ...operation, ended: ++this.#position, outcome, actions: final };
    };
    return {
      succeeded: (offsets) => end('ok', withOffsets(actions, offsets)),
      failed: () => end('failed'),
      unknown: () => end('unknown'),
    };
  }

  polled(process: string, partition: PartitionName, records: readonly PolledRecord[]): void {
    this.begin(process, [{ type: 'poll', partition, records }]).succeeded([]);
  }

  repositioned(process: string, partitions: readonly PartitionName[] | null): void {
    this.history.push({ type: 'repositioning', process, began: ++this.#position, partitions });
  }
}

function withOffsets(actions: readonly Action[], offsets: readonly (number | null)[]): Action[] {
  let send = 0;
  return actions.map((action) => (action.type === 'poll' ? action : { ...action, offset: offsets[send++] ?? null }));
}
