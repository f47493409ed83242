import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

const SETTINGS = { 'replica.lag.time.max.ms': '10000' };

async function threeBrokers(): Promise<ReplicatedCluster> {
  const cluster = await ReplicatedCluster.start(3, { settings: SETTINGS });
  await cluster.assignTopic('seats');
  return cluster;
}

const text = (cluster: ReplicatedCluster, id: number, file: string): string =>
  new TextDecoder()
    .decode(cluster.disk(id).readFile(`/logs/${file}`))
    .replaceAll('\n', ' ')
    .trim();

/** Ten records are committed. Then the leader writes five more with acks=1 that no follower gets, and dies. */
async function lostWrites(): Promise<ReplicatedCluster> {
  const cluster = await threeBrokers();
  for (let index = 1; index <= 10; index++) await cluster.produce(1, 'seats', [`ok-${index}`]);
  await cluster.advance(600);
  for (const id of [2, 3]) cluster.pause(id);
  // Their last fetches return empty.
  await cluster.advance(600);
  for (let index = 1; index <= 5; index++) {
    const respond = await cluster.produce(1, 'seats', [`lost-${index}`], { acks: 1 });
    expect(respond()?.baseOffset).toBe(9 + index);
  }
  cluster.kill(1);
  for (const id of [2, 3]) cluster.resume(id);
  return cluster;
}

describe('a leader that dies with records that no other replica has', () => {
  it('R21, R22, R24: the next leader starts its epoch at its log end; the old one truncates to that offset and catches up', async () => {
    const cluster = await lostWrites();
    cluster.fence(1);
    await cluster.advance(1000);
    const leader = cluster.image.topics.get('seats')?.partitions[0]?.leader ?? -1;
    const responses = [];
    for (let index = 1; index <= 3; index++) {
      responses.push(await cluster.produce(leader, 'seats', [`new-${index}`]));
      await cluster.advance(600);
    }
    expect(responses.map((respond) => respond()?.baseOffset)).toEqual([10, 11, 12]);
    await cluster.restart(1);
    await cluster.advance(1000);
    const { leaderEpochs } = cluster.replica(leader, 'seats').log;
    expect(leaderEpochs.at(-1)?.startOffset).toBe(10);
    expect(cluster.messages(1)).toContainEqual(expect.stringMatching(/^Truncating partition seats-0 to offset 10 /));
    expect(cluster.logBytes(1, 'seats')).toEqual(cluster.logBytes(leader, 'seats'));
    const epochFile = 'seats-0/leader-epoch-checkpoint';
    expect(text(cluster, 1, epochFile)).toBe(text(cluster, leader, epochFile));
    const ok = Array.from({ length: 10 }, (_, index) => `ok-${index + 1}`);
    expect(await cluster.values(leader, 'seats')).toEqual([...ok, 'new-1', 'new-2', 'new-3']);
    expect(cluster.isr('seats').toSorted((one, other) => one - other)).toEqual([1, 2, 3]);
  });
});

describe('a leader from outside the ISR', () => {
  it('R13, R20: confirms its recovery like any ISR change, one request at a time; only then can others join', async () => {
    const cluster = await threeBrokers();
    for (const topic of ['rows', 'seats-too']) await cluster.assignTopic(topic);
    const topics = ['seats', 'rows', 'seats-too'];
    const partitions = () => topics.map((topic) => cluster.image.topics.get(topic)?.partitions[0]);
    for (const topic of topics) cluster.setTopicConfig(topic, 'unclean.leader.election.enable', 'true');
    const requests = cluster.holdRequests();
    cluster.fence(3);
    cluster.unfence(3);
    for (const id of [1, 2]) cluster.fence(id);
    await cluster.advance(1);
    for (const id of [1, 2]) cluster.unfence(id);
    await cluster.advance(2000);
    expect(partitions()).toMatchObject(topics.map(() => ({ leader: 3, isr: [3], leaderRecoveryState: 1 })));
    expect(requests.held).toHaveLength(1);
    requests.release();
    // The controller channel sends the next request from a timer.
    await cluster.advance(1);
    expect(partitions()).toMatchObject(topics.map(() => ({ leader: 3, isr: [3], leaderRecoveryState: 0 })));
    await cluster.advance(2000);
    const whole = new Set([1, 2, 3]);
    expect(topics.map((topic) => new Set(cluster.isr(topic)))).toEqual(topics.map(() => whole));
  });
});

describe('a wrong leader epoch', () => {
  it('R25: is rejected by leaders, and followers return the current leader', async () => {
    const cluster = await threeBrokers();
    cluster.fence(1);
    cluster.unfence(1);
    await cluster.settle();
    const epoch = cluster.replica(2, 'seats').leaderEpoch;
    const old = await cluster.fetch(2, 'seats', { currentLeaderEpoch: epoch - 1 });
    const later = await cluster.fetch(2, 'seats', { currentLeaderEpoch: epoch + 1 });
    const elsewhere = await cluster.fetch(1, 'seats');
    expect([old()?.errorCode, later()?.errorCode]).toEqual([
      ErrorCode.FENCED_LEADER_EPOCH,
      ErrorCode.UNKNOWN_LEADER_EPOCH,
    ]);
    expect(elsewhere()).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      currentLeader: { leaderId: 2, leaderEpoch: epoch },
    });
    const produced = await cluster.produce(1, 'seats', ['a']);
    expect(produced()?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('R25: a fetch of an earlier incarnation of a follower does not update its state', async () => {
    const cluster = await threeBrokers();
    await cluster.produce(1, 'seats', ['a'], { acks: 1 });
    const topicId = cluster.replica(1, 'seats').topicId;
    const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 1000, currentLeaderEpoch: 0 };
    const response = await cluster.ask(1, apis.fetch, 17, {
      replicaState: { replicaId: 3, replicaEpoch: cluster.epochOf(3) - 1 },
      maxWaitMs: 0,
      minBytes: 1,
      topics: [{ topicId, partitions: [partition] }],
    });
    expect(response.result).toMatchObject({
      response: { responses: [{ partitions: [{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }] }] },
    });
  });
});

describe('checkpoints', () => {
  it('R9: the high watermark is written periodically, and read at the start', async () => {
    const cluster = await threeBrokers();
    await cluster.produce(1, 'seats', ['a', 'b']);
    await cluster.advance(5600);
    for (const id of [1, 2, 3]) {
      expect(text(cluster, id, 'replication-offset-checkpoint')).toMatch(/^0 2 __cluster_metadata 0 \d+ seats 0 2$/);
    }
    for (const id of [1, 2, 3]) cluster.kill(id);
    await cluster.restart(2);
    expect(cluster.replica(2, 'seats').highWatermark).toBe(2);
  });
});

describe('a follower whose log ends before its leader’s log starts', () => {
  it('R26: drops its log and starts at the log start offset of its leader', async () => {
    const cluster = await threeBrokers();
    await cluster.produce(1, 'seats', ['a', 'b']);
    await cluster.advance(600);
    cluster.kill(3);
    cluster.fence(3);
    await cluster.settle();
    await cluster.produce(1, 'seats', ['c', 'd', 'e']);
    const deletion = await cluster.ask(1, apis.deleteRecords, 2, {
      topics: [{ name: 'seats', partitions: [{ partitionIndex: 0, offset: 5 }] }],
      timeoutMs: 5000,
    });
    await cluster.produce(1, 'seats', ['f']);
    await cluster.advance(1100);
    expect(deletion.result).toMatchObject({ type: 'response' });
    await cluster.restart(3);
    await cluster.advance(2500);
    const { logStartOffset, logEndOffset } = cluster.replica(3, 'seats');
    expect([logStartOffset, logEndOffset]).toEqual([5, 6]);
    expect(cluster.isr('seats')).toEqual([1, 2, 3]);
  });
});

it('DeleteRecords rejects offsets above the high watermark, also if the leader has them', async () => {
  const cluster = await threeBrokers();
  await cluster.produce(1, 'seats', ['committed']);
  await cluster.advance(600);
  cluster.kill(3);
  await cluster.produce(1, 'seats', ['uncommitted'], { acks: 1 });
  const deletion = await cluster.ask(1, apis.deleteRecords, 2, {
    topics: [{ name: 'seats', partitions: [{ partitionIndex: 0, offset: 2 }] }],
    timeoutMs: 5000,
  });
  expect(deletion.result).toMatchObject({
    response: { topics: [{ partitions: [{ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }] }] },
  });
  const { logStartOffset, highWatermark, logEndOffset } = cluster.replica(1, 'seats');
  expect([logStartOffset, highWatermark, logEndOffset]).toEqual([0, 1, 2]);
});

it('KIP-207: a new leader reports no latest offset until its high watermark has reached its epoch', async () => {
  const cluster = await threeBrokers();
  cluster.kill(3);
  await cluster.produce(1, 'seats', ['uncommitted'], { acks: 1 });
  await cluster.advance(600);
  cluster.kill(1);
  cluster.fence(1);
  await cluster.advance(600);
  const [EARLIEST, LATEST] = [-2, -1];
  for (const [timestamp, errorCode] of [
    [EARLIEST, ErrorCode.NONE],
    [LATEST, ErrorCode.OFFSET_NOT_AVAILABLE],
  ] as const) {
    const topics = [{ name: 'seats', partitions: [{ partitionIndex: 0, timestamp }] }];
    const { result } = await cluster.ask(2, apis.listOffsets, 5, { replicaId: -1, topics });
    expect(result).toMatchObject({ response: { topics: [{ partitions: [{ errorCode }] }] } });
  }
});

it('KIP-951: a fetch from a follower returns the address of the leader', async () => {
  const cluster = await threeBrokers();
  const topicId = cluster.image.topics.get('seats')?.id;
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
  const { result } = await cluster.ask(2, apis.fetch, 16, { maxWaitMs: 0, minBytes: 1, topics });
  expect(result).toMatchObject({ response: { nodeEndpoints: [{ nodeId: 1 }] } });
});
