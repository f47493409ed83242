/**
 * Keeps the last value of each key, and assembles the groups only after the last record. The result therefore depends
 * neither on the order of different keys nor on the records that compaction has removed (M6).
 */
import { type RecordOf, type RecordSchema, splitPrefix } from '@seatlog/kafka-protocol';
import { copyBytes } from '../byte-copy.ts';
import {
  type ConsumerGroupMember,
  type ConsumerGroupSnapshot,
  type CurrentAssignment,
  NEW_MEMBER,
} from '../consumer-group/consumer-group-snapshot.ts';
import { partitionId, partitionIds } from '../consumer-group/partitions.ts';
import { consumerGroupFormats as formats, MemberState } from '../records/consumer-group-formats.ts';

interface Format<Value> {
  readonly type: number;
  readonly key: RecordSchema<{ groupId: string; memberId?: string; regularExpression?: string }, never>;
  readonly value: RecordSchema<Value, never>;
}

/** The values of one record type, by group id and by the second field of the key, if it has one. */
class LastValues<Value> {
  readonly format: Format<Value>;
  readonly groups = new Map<string, Map<string, Value>>();

  constructor(format: Format<Value>) {
    this.format = format;
  }

  of(groupId: string): Map<string, Value> {
    return this.groups.get(groupId) ?? new Map<string, Value>();
  }

  replay(key: Uint8Array, value: Uint8Array | null): void {
    const { groupId, memberId, regularExpression } = this.format.key.decode(key, 0);
    const name = memberId ?? regularExpression ?? '';
    const values = this.of(groupId);
    // Decoded bytes are views, and the caller reuses its memory.
    const content = value && splitPrefix(copyBytes(value));
    if (content === null) values.delete(name);
    else values.set(name, this.format.value.decode(content.body, content.prefix));
    if (values.size === 0) this.groups.delete(groupId);
    else this.groups.set(groupId, values);
  }
}

export class ReplayedConsumerGroups {
  readonly #values = {
    groupEpoch: new LastValues(formats.groupEpoch),
    topics: new LastValues(formats.topics),
    metadata: new LastValues(formats.metadata),
    assignmentEpoch: new LastValues(formats.assignmentEpoch),
    target: new LastValues(formats.target),
    current: new LastValues(formats.current),
    regex: new LastValues(formats.regex),
  };

  /** Returns false if the type does not belong to the consumer protocol. */
  replay(type: number, key: Uint8Array, value: Uint8Array | null): boolean {
    const values = Object.values(this.#values).find(({ format }) => format.type === type);
    values?.replay(key, value);
    return values !== undefined;
  }

  groupIds(): ReadonlySet<string> {
    return new Set(Object.values(this.#values).flatMap(({ groups }) => [...groups.keys()]));
  }

  snapshot(groupId: string): ConsumerGroupSnapshot {
    const values = this.#values;
    const memberIds = new Set(
      [values.metadata, values.target, values.current].flatMap((part) => [...part.of(groupId).keys()]),
    );
    const assignmentEpoch = values.assignmentEpoch.of(groupId).get('')?.assignmentEpoch ?? 0;
    const topics = values.topics.of(groupId).get('')?.topics ?? [];
    return {
      groupEpoch: values.groupEpoch.of(groupId).get('')?.epoch ?? assignmentEpoch + 1,
      assignmentEpoch,
      members: new Map([...memberIds].sort().map((memberId) => [memberId, this.#member(groupId, memberId)])),
      regexes: new Map(
        Array.from(values.regex.of(groupId), ([regex, { topics, version }]) => [
          regex,
          { topics: new Set(topics), version },
        ]),
      ),
      topics: topics.map(({ topicId, topicName, numPartitions }) => ({ topicId, topicName, numPartitions })),
      clusterTopics: null,
    };
  }

  #member(groupId: string, memberId: string): ConsumerGroupMember {
    const metadata = this.#values.metadata.of(groupId).get(memberId) ?? NEW_MEMBER.metadata;
    const current = this.#values.current.of(groupId).get(memberId);
    return {
      metadata: { ...metadata, subscribedTopicRegex: metadata.subscribedTopicRegex ?? '' },
      target: new Set(partitionIds(this.#values.target.of(groupId).get(memberId)?.topicPartitions ?? [])),
      current: current === undefined ? NEW_MEMBER.current : currentAssignment(current),
    };
  }
}

function currentAssignment(value: RecordOf<typeof formats.current.value>): CurrentAssignment {
  const { memberEpoch, previousMemberEpoch } = value;
  const withEpochs = (topics: typeof value.assignedPartitions) =>
    new Map(
      topics.flatMap(({ topicId, partitions, assignmentEpochs }) =>
        partitions.map((index, at) => [partitionId(topicId, index), assignmentEpochs?.[at] ?? memberEpoch] as const),
      ),
    );
  return {
    memberEpoch,
    previousMemberEpoch,
    assigned: withEpochs(value.assignedPartitions),
    revoking: withEpochs(value.partitionsPendingRevocation),
    hasUnreleased: value.state === MemberState.UNRELEASED_PARTITIONS,
  };
}
