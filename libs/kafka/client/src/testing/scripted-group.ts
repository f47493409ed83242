/** Coordinator of a group with one member, which is its leader. */
import { apis, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import type { SeenRequest } from './scripted-cluster.ts';

const MEMBER_ID = 'member-1';

export class ScriptedGroup {
  /** Committed offsets, by `topic-partition`. */
  readonly offsets = new Map<string, number>();
  #generationId = 0;

  /** Returns undefined for requests that do not concern groups. */
  handle({ api, body }: SeenRequest): unknown {
    switch (api.key) {
      case apis.joinGroup.key:
        return this.#join(body as RequestOf<typeof apis.joinGroup>);
      case apis.syncGroup.key: {
        const { assignments } = body as RequestOf<typeof apis.syncGroup>;
        const own = assignments.find(({ memberId }) => memberId === MEMBER_ID);
        return { errorCode: 0, assignment: own?.assignment ?? new Uint8Array() };
      }
      case apis.heartbeat.key:
      case apis.leaveGroup.key:
        return { errorCode: 0 };
      case apis.offsetCommit.key:
        return this.#commit(body as RequestOf<typeof apis.offsetCommit>);
      case apis.offsetFetch.key:
        return this.#fetch(body as RequestOf<typeof apis.offsetFetch>);
      default:
        return undefined;
    }
  }

  #join({ protocols }: RequestOf<typeof apis.joinGroup>): ResponseInput<typeof apis.joinGroup> {
    this.#generationId += 1;
    const [protocol] = protocols;
    return {
      errorCode: 0,
      generationId: this.#generationId,
      protocolName: protocol?.name ?? null,
      leader: MEMBER_ID,
      memberId: MEMBER_ID,
      members: [{ memberId: MEMBER_ID, metadata: protocol?.metadata ?? new Uint8Array() }],
    };
  }

  #commit({ topics }: RequestOf<typeof apis.offsetCommit>): ResponseInput<typeof apis.offsetCommit> {
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, committedOffset }) => {
          this.offsets.set(`${name}-${partitionIndex}`, committedOffset);
          return { partitionIndex, errorCode: 0 };
        }),
      })),
    };
  }

  #fetch({ groups, topics }: RequestOf<typeof apis.offsetFetch>): ResponseInput<typeof apis.offsetFetch> {
    const offsetsOf = (requested: typeof topics) =>
      (requested ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          committedOffset: this.offsets.get(`${name}-${partitionIndex}`) ?? -1,
          metadata: '',
          errorCode: 0,
        })),
      }));
    if (groups.length === 0) return { topics: offsetsOf(topics) };
    return { groups: groups.map((group) => ({ groupId: group.groupId, topics: offsetsOf(group.topics) })) };
  }
}
