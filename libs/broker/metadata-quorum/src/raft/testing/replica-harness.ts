/**
 * Test harness for one replica. The test plays the other nodes, inspects the effects, and decides when writes are
 * synced. Truncations complete immediately.
 */
import { type apis, ErrorCode, type RequestOf, type ResponseOf, ZERO_UUID } from '@seatlog/kafka-protocol';
import { METADATA_TOPIC } from '../../controller/topic-name.ts';
import type { ElectionState } from '../../metadata/election-state.ts';
import type { SnapshotId } from '../../metadata/snapshot.ts';
import type { QuorumEffect, RespondEffect, SendRequestEffect } from '../quorum-effects.ts';
import type { QuorumEvent } from '../quorum-events.ts';
import { METADATA_TOPIC_ID } from '../quorum-messages.ts';
import { QuorumReplica } from '../quorum-replica.ts';
import { DEFAULT_QUORUM_LIMITS, DEFAULT_QUORUM_TIMING, type QuorumSettings } from '../quorum-settings.ts';
import { type ContentBatch, contentBatch, MemoryQuorumLog } from './memory-quorum-log.ts';

export const CLUSTER_ID = 'Y2x1c3RlcnVuZGVydGVzdA';
export const DIRECTORY_ID = 'ZGlyZWN0b3J5b2Zub2RlMQ';

export interface ReplicaHarnessOptions {
  readonly nodeId?: number;
  readonly voters?: readonly number[];
  readonly log?: MemoryQuorumLog;
  readonly storedState?: ElectionState | null;
  readonly settings?: Partial<QuorumSettings>;
}

export type Effect = QuorumEffect<ContentBatch>;

export class ReplicaHarness {
  readonly log: MemoryQuorumLog;
  readonly replica: QuorumReplica<ContentBatch>;
  readonly settings: QuorumSettings;
  effects: readonly Effect[] = [];
  now = 1000;
  #token = 0;

  constructor(options: ReplicaHarnessOptions = {}) {
    const { nodeId = 1, voters = [1, 2, 3], storedState = null } = options;
    this.log = options.log ?? new MemoryQuorumLog();
    this.settings = {
      nodeId,
      directoryId: DIRECTORY_ID,
      clusterId: CLUSTER_ID,
      voters: voters.map((id) => ({ id, host: `controller-${id}`, port: 9093 })),
      listenerName: 'CONTROLLER',
      timing: DEFAULT_QUORUM_TIMING,
      limits: DEFAULT_QUORUM_LIMITS,
      ...options.settings,
    };
    const random = { fraction: () => 0.5, uint32: () => 7 };
    this.replica = new QuorumReplica({ settings: this.settings, log: this.log, storedState, random });
    this.step({ type: 'started' });
  }

  get role(): string {
    return this.replica.description.role;
  }

  /** Runs one step and executes its effects on the log. Appended batches stay unsynced until `sync`. */
  step(event: QuorumEvent<ContentBatch>): readonly Effect[] {
    this.effects = this.replica.step(event, {
      wallClockMs: 1_700_000_000_000 + this.now,
      monotonicMs: this.now,
    });
    const effects = this.effects;
    for (const effect of effects) this.#execute(effect);
    if (effects.some(({ type }) => type === 'truncate')) {
      this.step({ type: 'log-changed' });
      this.effects = [...effects, ...this.effects];
    }
    return this.effects;
  }

  sync(end?: number): readonly Effect[] {
    this.log.sync(end);
    return this.step({ type: 'log-changed' });
  }

  advance(ms: number): readonly Effect[] {
    this.now += ms;
    return this.step({ type: 'tick' });
  }

  /**
   * Advances the clock from tick to tick until the replica returns an effect of this type. Throws after `maxMs`.
   */
  advanceUntil(type: Effect['type'], maxMs = 10_000): readonly Effect[] {
    const end = this.now + maxMs;
    while (this.replica.nextDueAtMs <= end) {
      this.now = Math.max(this.now, this.replica.nextDueAtMs);
      if (this.step({ type: 'tick' }).some((effect) => effect.type === type)) return this.effects;
    }
    throw new Error(`no ${type} effect within ${maxMs} ms`);
  }

  ofType<Type extends Effect['type']>(type: Type): Extract<Effect, { type: Type }>[] {
    return this.effects.filter((effect): effect is Extract<Effect, { type: Type }> => effect.type === type);
  }

  sent<Api extends SendRequestEffect['api']>(api: Api): Extract<SendRequestEffect, { api: Api }>[] {
    return this.ofType('send').filter((send): send is Extract<SendRequestEffect, { api: Api }> => send.api === api);
  }

  responses<Api extends RespondEffect['api']>(api: Api): Extract<RespondEffect, { api: Api }>[] {
    return this.ofType('respond').filter(
      (response): response is Extract<RespondEffect, { api: Api }> => response.api === api,
    );
  }

  vote(from: number, epoch: number, end: { epoch: number; offset: number }, preVote = false) {
    this.#token += 1;
    const partition: RequestOf<typeof apis.vote>['topics'][number]['partitions'][number] = {
      partitionIndex: 0,
      replicaEpoch: epoch,
      replicaId: from,
      replicaDirectoryId: ZERO_UUID,
      voterDirectoryId: ZERO_UUID,
      lastOffsetEpoch: end.epoch,
      lastOffset: end.offset,
      preVote,
    };
    const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
    const body = { clusterId: CLUSTER_ID, voterId: this.settings.nodeId, topics };
    this.step({ type: 'request', token: this.#token, api: 'vote', body });
    const response = this.responses('vote')[0]?.body.topics[0]?.partitions[0];
    return { errorCode: response?.errorCode, granted: response?.voteGranted, leaderId: response?.leaderId };
  }

  beginEpoch(leaderId: number, epoch: number) {
    this.#token += 1;
    const partition = { partitionIndex: 0, voterDirectoryId: ZERO_UUID, leaderId, leaderEpoch: epoch };
    const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
    const body = { clusterId: CLUSTER_ID, voterId: -1, topics, leaderEndpoints: [] };
    this.step({ type: 'request', token: this.#token, api: 'beginQuorumEpoch', body });
    return this.responses('beginQuorumEpoch')[0]?.body.topics[0]?.partitions[0];
  }

  endEpoch(leaderId: number, epoch: number, candidates: readonly number[] = []) {
    this.#token += 1;
    const preferredCandidates = candidates.map((candidateId) => ({
      candidateId,
      candidateDirectoryId: ZERO_UUID,
    }));
    const partition = {
      partitionIndex: 0,
      leaderId,
      leaderEpoch: epoch,
      preferredSuccessors: [],
      preferredCandidates,
    };
    const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
    const body = { clusterId: CLUSTER_ID, topics, leaderEndpoints: [] };
    this.step({ type: 'request', token: this.#token, api: 'endQuorumEpoch', body });
    return this.responses('endQuorumEpoch')[0]?.body.topics[0]?.partitions[0];
  }

  /** Returns the token, which identifies a delayed fetch in later steps. */
  fetch(
    from: number,
    at: { epoch: number; offset: number },
    options: { leaderEpoch?: number; maxWaitMs?: number; clusterId?: string } = {},
  ): number {
    this.#token += 1;
    const { leaderEpoch = this.replica.leaderAndEpoch.epoch, maxWaitMs = 500, clusterId = CLUSTER_ID } = options;
    const partition = {
      partition: 0,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: at.offset,
      lastFetchedEpoch: at.epoch,
      logStartOffset: 0,
      partitionMaxBytes: 1_000_000,
      replicaDirectoryId: ZERO_UUID,
    };
    const body = {
      clusterId,
      replicaId: -1,
      replicaState: { replicaId: from, replicaEpoch: -1 },
      maxWaitMs,
      minBytes: 1,
      maxBytes: 1_000_000,
      isolationLevel: 0,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic: '', topicId: METADATA_TOPIC_ID, partitions: [partition] }],
      forgottenTopicsData: [],
      rackId: '',
    };
    this.step({ type: 'request', token: this.#token, api: 'fetch', body });
    return this.#token;
  }

  fetchSnapshot(from: number, snapshotId: SnapshotId, position: number, maxBytes = 1_000_000): void {
    this.#token += 1;
    const currentLeaderEpoch = this.replica.leaderAndEpoch.epoch;
    const partition = {
      partition: 0,
      currentLeaderEpoch,
      snapshotId,
      position,
      replicaDirectoryId: ZERO_UUID,
    };
    const topics = [{ name: METADATA_TOPIC, partitions: [partition] }];
    const body = { clusterId: CLUSTER_ID, replicaId: from, maxBytes, topics };
    this.step({ type: 'request', token: this.#token, api: 'fetchSnapshot', body });
  }

  respondToVote(requestId: number, epoch: number, granted: boolean, leaderId = -1): void {
    const partition = { partitionIndex: 0, errorCode: 0, leaderId, leaderEpoch: epoch, voteGranted: granted };
    const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
    const body = { errorCode: 0, topics, nodeEndpoints: [] };
    this.step({ type: 'response', requestId, api: 'vote', body, batches: [] });
  }

  respondToFetch(requestId: number, response: FetchResponseFields, batches: readonly ContentBatch[] = []): void {
    const body = fetchResponse(response);
    this.step({ type: 'response', requestId, api: 'fetch', body, batches });
  }

  respondToSnapshotFetch(
    requestId: number,
    chunk: { id: SnapshotId; size: number; position: number; bytes: Uint8Array; errorCode?: number },
  ): void {
    const { leaderId, epoch: leaderEpoch } = this.replica.leaderAndEpoch;
    const partition = {
      index: 0,
      errorCode: chunk.errorCode ?? ErrorCode.NONE,
      snapshotId: chunk.id,
      currentLeader: { leaderId, leaderEpoch },
      size: chunk.size,
      position: chunk.position,
      unalignedRecords: chunk.bytes,
    };
    const topics = [{ name: METADATA_TOPIC, partitions: [partition] }];
    const body = { throttleTimeMs: 0, errorCode: 0, topics, nodeEndpoints: [] };
    this.step({ type: 'response', requestId, api: 'fetchSnapshot', body, batches: [] });
  }

  /**
   * Returns voter 1 of three, elected in the epoch after that of its log. Its LeaderChange record is synced but not
   * committed.
   */
  static leader(options: ReplicaHarnessOptions = {}): ReplicaHarness {
    const harness = new ReplicaHarness(options);
    harness.startElection();
    harness.winElection();
    harness.sync();
    return harness;
  }

  startElection(): void {
    this.advanceUntil('send');
  }

  /** Grants the necessary pre-votes, and the vote as voter 2. */
  winElection(): void {
    for (const { requestId } of this.sent('vote')) {
      if (this.role === 'prospective') this.respondToVote(requestId, this.replica.leaderAndEpoch.epoch, true);
    }
    const vote = this.sent('vote').find(({ to }) => to === 2);
    this.respondToVote(vote?.requestId ?? -1, this.replica.leaderAndEpoch.epoch, true);
  }

  #execute(effect: Effect): void {
    switch (effect.type) {
      case 'append':
        for (const batch of effect.batches) this.log.append(batch);
        return;
      case 'append-leader-change':
        this.log.assignEpoch(effect.epoch, effect.baseOffset);
        this.log.append(contentBatch(effect.baseOffset, effect.epoch, `leader ${effect.record.leaderId}`));
        return;
      case 'truncate':
        this.log.truncate(effect.endOffset);
        return;
      default:
    }
  }
}

export interface FetchResponseFields {
  readonly errorCode?: number;
  readonly leaderId?: number;
  readonly epoch: number;
  readonly highWatermark?: number;
  readonly diverging?: { readonly epoch: number; readonly endOffset: number };
  readonly snapshotId?: SnapshotId;
}

function fetchResponse(response: FetchResponseFields): ResponseOf<typeof apis.fetch> {
  const none = { epoch: -1, endOffset: -1 };
  const partition = {
    partitionIndex: 0,
    errorCode: response.errorCode ?? ErrorCode.NONE,
    highWatermark: response.highWatermark ?? -1,
    lastStableOffset: -1,
    logStartOffset: 0,
    divergingEpoch: response.diverging ?? none,
    currentLeader: { leaderId: response.leaderId ?? -1, leaderEpoch: response.epoch },
    snapshotId: response.snapshotId ?? none,
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: null,
  };
  const responses = [{ topic: '', topicId: METADATA_TOPIC_ID, partitions: [partition] }];
  return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses, nodeEndpoints: [] };
}
