import { checkHistory } from '../check-history.ts';
import type { AnomalyType } from '../anomaly.ts';
import type { Action, PartitionName, PolledRecord } from '../history.ts';
import { HistoryRecorder } from '../history-recorder.ts';

const PARTITION = 'seats-0';

export class HistoryBuilder {
  readonly recorder = new HistoryRecorder();

  sent(value: number, offset: number, process = 'producer', partition: PartitionName = PARTITION): this {
    this.recorder.begin(process, [{ type: 'send', partition, value, offset: null }]).succeeded([offset]);
    return this;
  }

  failed(value: number, process = 'producer'): this {
    this.recorder.begin(process, [{ type: 'send', partition: PARTITION, value, offset: null }]).failed();
    return this;
  }

  unacknowledged(value: number, process = 'producer'): this {
    this.recorder.begin(process, [{ type: 'send', partition: PARTITION, value, offset: null }]).unknown();
    return this;
  }

  /** `records` are pairs of offset and value. */
  polled(records: readonly PolledRecord[], process = 'reader', partition: PartitionName = PARTITION): this {
    this.recorder.polled(process, partition, records);
    return this;
  }

  moved(process = 'reader', partitions: readonly PartitionName[] | null = null): this {
    this.recorder.repositioned(process, partitions);
    return this;
  }

  committed(process: string, actions: readonly Action[]): this {
    const offsets = actions.flatMap((action) => (action.type === 'send' ? [action.offset] : []));
    this.recorder.begin(process, actions).succeeded(offsets);
    return this;
  }

  anomalies(): readonly AnomalyType[] {
    return checkHistory(this.recorder.history).map(({ type }) => type);
  }
}

export const send = (partition: PartitionName, value: number, offset: number): Action => ({
  type: 'send',
  partition,
  value,
  offset,
});

export const poll = (partition: PartitionName, ...records: readonly PolledRecord[]): Action => ({
  type: 'poll',
  partition,
  records,
});
