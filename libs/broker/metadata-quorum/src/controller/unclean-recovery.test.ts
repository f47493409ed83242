import { describe, expect, it } from 'vitest';
import { LOST_DIRECTORY } from '../image/metadata-image.ts';
import { partitionChange } from '../records/metadata-record.ts';
import { TestCluster, testSchema } from '../testing/cluster.ts';
import type { ConfigSchema } from './config-schema.ts';
import { electLeaders, ElectionType } from './elect-leaders.ts';
import { ELR_FEATURE } from './features.ts';
import type { ReplicaLog } from './replica-logs.ts';
import { type LogReports, recoverPartitions, type ReporterState } from './unclean-recovery.ts';

/** `starts` has the start offset of each leader epoch. */
const log = (logEndOffset: number, starts: Record<number, number> = { 0: 0 }): ReplicaLog => ({
  logEndOffset,
  epochs: Object.entries(starts).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset })),
  isSynced: false,
});
const synced = (reported: ReplicaLog): ReplicaLog => ({ ...reported, isSynced: true });
const EMPTY = log(0, {});

/** For brokers 1 to 3: a log, null for a log that cannot be opened, or the state of a broker without a report. */
type Reported = readonly (ReplicaLog | null | ReporterState)[];

function reportsOf(reported: Reported): LogReports {
  return {
    logOf: (id) => (typeof reported[id - 1] === 'string' ? undefined : (reported[id - 1] as ReplicaLog | null)),
    stateOf: (id) => (typeof reported[id - 1] === 'string' ? (reported[id - 1] as ReporterState) : 'reporting'),
  };
}

/** All brokers have crashed and returned. Broker 3 was the last leader. Each start of a test broker has a new disk. */
class CrashedCluster extends TestCluster {
  constructor(configs: Record<string, string> = {}, partitions = 1) {
    super();
    for (const id of [1, 2, 3]) this.start(id);
    this.create('a', {
      assignments: Array.from({ length: partitions }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds: [1, 2, 3],
      })),
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    });
    for (const id of [1, 2, 3]) this.start(id);
  }

  setDirectory(id: number, directory = this.image.brokers.get(id)!.logDirs[0]!): this {
    const directories = this.partition('a').directories.with(id - 1, directory);
    this.append([partitionChange(this.image.topics.get('a')!.id, 0, { directories })]);
    return this;
  }

  leaderAfter(reported: Reported, schema = testSchema): number {
    this.decide(recoverPartitions(this.image, reportsOf(reported), schema));
    return this.partition('a').leader;
  }
}

describe('F25: with the logs of all replicas, the recovery elects', () => {
  it.each<[string, Reported, number]>([
    ['the preferred replica among equal logs', [log(9), log(9), log(9)], 1],
    ['the preferred replica if all logs are empty', [EMPTY, EMPTY, EMPTY], 1],
    ['the longest log', [log(7), log(9), log(8)], 2],
    ['the only log with records', [EMPTY, log(1), EMPTY], 2],
    ['the latest epoch before the longest log', [log(9), log(6, { 0: 0, 1: 5 }), EMPTY], 2],
    ['a log that continues the log of the last leader in a later epoch', [log(4), log(6, { 0: 0, 1: 5 }), log(4)], 2],
    ['no log that has diverged from the log of the last leader', [log(8, { 0: 0, 1: 5 }), log(7), log(6)], 2],
    ['a log whose records have all expired, before an outdated one', [log(5), log(9, {}), EMPTY], 2],
    ['a log that starts after the end of the last leader', [log(5), log(20, { 2: 10 }), log(5)], 2],
  ])('%s', (_, reported, leader) => {
    const cluster = new CrashedCluster();
    expect(cluster.leaderAfter(reported)).toBe(leader);
    expect(cluster.partition('a')).toMatchObject({ isr: [leader], leaderRecoveryState: 1 });
  });

  it('at most 1,000 leaders in one change', () => {
    const cluster = new CrashedCluster({}, 1500);
    const recover = () =>
      cluster.decide(recoverPartitions(cluster.image, reportsOf([EMPTY, log(1), EMPTY]), testSchema));
    expect([recover(), recover()].map(({ elected, hasMore }) => [elected.length, hasMore])).toEqual([
      [1000, true],
      [500, false],
    ]);
  });
});

describe('F25: the recovery waits', () => {
  it.each<[string, Reported]>([
    ['for an absent replica if the last leader does not sync', ['silent', log(9), log(9)]],
    ['for a log that cannot be opened', [null, log(9), log(9)]],
    ['for an absent replica if the last leader has a new disk', ['silent', synced(EMPTY), synced(EMPTY)]],
    ['for a last leader with a new disk that does not report', [synced(log(9)), synced(log(9)), 'silent']],
    ['for a broker that is starting', ['reporting', synced(log(9)), synced(log(9))]],
    ['for a broker that may be about to report', ['unheard', synced(log(9)), synced(log(9))]],
  ])('%s', (_, reported) => {
    expect(new CrashedCluster().leaderAfter(reported)).toBe(-1);
  });

  it('for the best log while it is offline, unless another one is as good', () => {
    const cluster = new CrashedCluster().setDirectory(1, LOST_DIRECTORY);
    expect(cluster.leaderAfter([log(9), log(8), log(8)])).toBe(-1);
    expect(cluster.leaderAfter([log(9), log(8), log(9)])).toBe(3);
  });

  it('for an absent replica if the last leader has lost its log on the same disk', () => {
    expect(new CrashedCluster().setDirectory(3).leaderAfter(['silent', log(4), synced(EMPTY)])).toBe(-1);
  });
});

describe('F25: the recovery does without a silent broker', () => {
  it('if the last leader has synced each record', () => {
    expect(new CrashedCluster().leaderAfter(['silent', synced(log(8)), synced(log(9))])).toBe(3);
  });

  it('if the partition has never had a record', () => {
    expect(new CrashedCluster().setDirectory(3).leaderAfter(['silent', synced(EMPTY), synced(EMPTY)])).toBe(2);
  });

  it('if it is the last leader, and runs on its old disk with a config that syncs each record', () => {
    const cluster = new CrashedCluster().setDirectory(3);
    const syncing: ConfigSchema = {
      ...testSchema,
      defaultValue: (type, name) => (name === 'flush.messages' ? '1' : testSchema.defaultValue(type, name)),
    };
    expect(cluster.leaderAfter([log(9), log(9), 'silent'])).toBe(-1);
    expect(cluster.leaderAfter([log(9), log(9), 'silent'], syncing)).toBe(3);
  });
});

describe('F24: a new disk does not win over records', () => {
  it('with unclean.leader.election.enable, which waits only for running brokers', () => {
    const cluster = new CrashedCluster({ 'unclean.leader.election.enable': 'true' });
    cluster.fence(3);
    expect(cluster.leaderAfter([EMPTY, 'reporting', 'unheard'])).toBe(-1);
    expect(cluster.leaderAfter([EMPTY, log(3), 'unheard'])).toBe(2);
  });

  it("in an operator's election, whose result says what is missing", () => {
    const cluster = new CrashedCluster();
    cluster.fence(3);
    const request = { electionType: ElectionType.UNCLEAN, topicPartitions: null };
    const response = cluster.decide(
      electLeaders(cluster.image, request, testSchema, reportsOf([EMPTY, log(3), 'silent'])),
    );
    expect(response.replicaElectionResults[0]?.partitionResult[0]?.errorMessage).toBe(
      'Elected broker 2; records that it lacks are lost. Broker 1 has no records. Broker 2 ends at offset 3 in leader epoch 0. Broker 3 is not running, and may have more records.',
    );
  });

  it('without eligible leader replicas', () => {
    const cluster = TestCluster.withBrokers(1, 2);
    cluster.append([{ type: 'FeatureLevelRecord', name: ELR_FEATURE, featureLevel: 0 }]);
    cluster.create('a', { assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }] });
    for (const id of [2, 1]) cluster.start(id);
    expect(cluster.partition('a')).toMatchObject({ leader: -1, isr: [] });
    cluster.decide(recoverPartitions(cluster.image, reportsOf([EMPTY, log(3)]), testSchema));
    expect(cluster.partition('a')).toMatchObject({ leader: 2, isr: [2] });
  });
});
