import { Injectable } from '@nestjs/common';
import type { GroupDescription, MemberDescription } from '@seatlog/kafka-client';
import type { GroupView, PartitionSummary } from '@seatlog/view-contracts';
import { ClusterService } from '../cluster/cluster.service.ts';
import { keyOf } from '../cluster/timeline.ts';
import { StreamService } from '../stream/stream.service.ts';
import { GroupLog } from './group-log.ts';

const INTERVAL_MS = 1000;

/** Provides the subjects `groups` and `group/<id>`, through Kafka's protocol. */
@Injectable()
export class GroupsService {
  constructor(
    private readonly cluster: ClusterService,
    stream: StreamService,
  ) {
    stream.poll('groups', INTERVAL_MS, () => this.#list());
    stream.follow('group', INTERVAL_MS, (groupId) => {
      const log = new GroupLog(cluster.admin, groupId);
      return async () => log.read(await cluster.partitionsOf('__consumer_offsets'));
    });
  }

  async #list(): Promise<readonly GroupView[]> {
    const { admin } = this.cluster;
    const summaries = new Map((await this.cluster.current()).summaries().map((one) => [keyOf(one), one]));
    const groups = await admin.describeGroups((await admin.listGroups()).map(({ groupId }) => groupId));
    return Promise.all(groups.map((group) => this.#describe(group, summaries)));
  }

  async #describe(group: GroupDescription, summaries: ReadonlyMap<string, PartitionSummary>): Promise<GroupView> {
    const { groupId, type, state, coordinator, members } = group;
    const offsets = new Map((await this.cluster.admin.fetchOffsets(groupId)).map((one) => [keyOf(one), one.offset]));
    const owners = new Map(
      members.flatMap((member) => (member.assignment ?? []).map((one) => [keyOf(one), nameOf(member)])),
    );
    const used = [...new Set([...offsets.keys(), ...owners.keys()])]
      .flatMap((key) => summaries.get(key) ?? [])
      .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
    const partitions = used.flatMap((summary) => {
      const { topic, partition, logStartOffset, highWatermark } = summary;
      const member = owners.get(keyOf(summary)) ?? null;
      const committed = offsets.get(keyOf(summary)) ?? null;
      const lag = Math.max(0, highWatermark - Math.max(committed ?? 0, logStartOffset));
      return member === null && committed === null ? [] : [{ topic, partition, member, committed, highWatermark, lag }];
    });
    const lag = partitions.reduce((sum, partition) => sum + partition.lag, 0);
    return { groupId, type, state, coordinator: coordinator.id, members: members.map(nameOf), lag, partitions };
  }
}

function nameOf({ groupInstanceId, clientId, memberId }: MemberDescription): string {
  return groupInstanceId ?? `${clientId} ${memberId.slice(-6)}`;
}
