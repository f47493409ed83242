/** What the console shows of records and consumer groups. */
import type { PartitionName } from './broker-events.ts';

export interface BatchField {
  readonly name: string;
  /** Positions of its first byte and behind its last one. */
  readonly from: number;
  readonly to: number;
  /** `log` fields are not covered by the checksum. */
  readonly group: 'log' | 'checksum' | 'header' | 'record' | 'key' | 'value';
  readonly text: string;
}

export interface AnnotatedBytes {
  /** Base64. */
  readonly bytes: string;
  /** In order, without gaps. */
  readonly fields: readonly BatchField[];
}

export interface StoredBatch extends AnnotatedBytes {
  readonly leaderEpoch: number;
  /** Its record is the marker that ends a transaction. */
  readonly isMarker: boolean;
  /** The records of a compressed batch. */
  readonly unpacked: AnnotatedBytes | null;
  /** Null if the batch was fetched through Kafka's protocol. */
  readonly file: { readonly segment: number; readonly position: number } | null;
}

/** `GET /api/partitions/:topic/:partition/bytes?offset=` returns one of these per replica, the leader's first. */
export type BatchCopy = { readonly brokerId: number } & (
  | { readonly batch: StoredBatch }
  | { readonly batch: null; readonly reason: string; readonly absence?: Absence }
);

/** Why an offset has no record. A copy without it says nothing about the record, for example because its broker is down. */
export type Absence = 'compacted' | 'deleted' | 'unwritten';

/** An item of `GET /api/topics/:topic/configs`. */
export interface TopicSetting {
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
}

/** The subject `tail/<topic>` is a list of these, newest first. Long keys and values are shortened. */
export type TailRow = { readonly partition: number; readonly offset: number; readonly at: number } & (
  | { readonly type: 'record'; readonly key: string; readonly value: string }
  /** `count` is a number of offsets. */
  | { readonly type: 'skipped'; readonly count: number }
);

export interface TopicRecord {
  readonly partition: number;
  readonly offset: number;
  readonly at: number;
  readonly key: string;
  /** Indented if it is JSON. Long values end with an ellipsis. */
  readonly value: string;
  readonly headers: readonly { readonly key: string; readonly value: string }[];
}

/** `GET /api/topics/:topic/records?search=&before=`, newest first. */
export interface RecordPage {
  readonly records: readonly TopicRecord[];
  /** Records that were read to find them. */
  readonly searched: number;
  /** The value of `before` for the next page. Null at the start of the log. */
  readonly older: string | null;
}

/** The subject `groups` is a list of these. */
export interface GroupView {
  readonly groupId: string;
  readonly type: 'classic' | 'consumer';
  readonly state: string;
  readonly coordinator: number;
  readonly members: readonly string[];
  readonly lag: number;
  readonly partitions: readonly (PartitionName & {
    readonly member: string | null;
    readonly committed: number | null;
    readonly highWatermark: number;
    readonly lag: number;
  })[];
}

/** Subject `group/<id>`: the latest records of a group in its partition of `__consumer_offsets`, newest first. */
export interface GroupRecords {
  readonly partition: number;
  /** `committed` is null for a tombstone. */
  readonly commits: readonly {
    readonly offset: number;
    readonly at: number;
    readonly key: string;
    readonly committed: number | null;
  }[];
  readonly generations: readonly {
    readonly offset: number;
    readonly at: number;
    readonly generation: number;
    readonly protocol: string | null;
  }[];
  /** Group epochs of the consumer protocol. */
  readonly epochs: readonly { readonly offset: number; readonly at: number; readonly epoch: number }[];
}
