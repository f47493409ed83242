/**
 * The search for faults (`npm run simulate`): whole nodes and real clients in virtual time, while any number of nodes,
 * disks and connections fail. Invariants are checked after each step of a replica and each change of the metadata. When
 * the faults have ended, the cluster must converge. See CONTRIBUTING.md#search-for-rare-faults.
 *
 * In a trace, `LEADS` shows the committed state of a partition. `epoch 1.2` means leader epoch 1 and partition epoch 2.
 */
import assert from 'node:assert/strict';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { InterceptedRequest } from '../../requests/request-interceptor.ts';
import { newTopic } from '../../testing/requests.ts';
import { type SeedOptions, type SeedResult, SeedRun } from '../../transactions/testing/seed-run.ts';
import { BROKERS, TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import { Clients } from './clients.ts';
import { ClusterChecker, describe } from './cluster-checker.ts';
import { Nemesis } from './nemesis.ts';
import { drawProfile, PARTITIONS, type Profile, TOPIC } from './profile.ts';
import { withChecks } from './request-checks.ts';

const FAULTS_PER_SEED = 20;
const LAST_WRITE_ATTEMPTS = 5;
const DEFECT = /"name":"(TypeError|RangeError|ReferenceError|AssertionError)"|LOG_INVARIANT_BROKEN/;

export async function simulate(options: SeedOptions): Promise<SeedResult> {
  const random = new SeededRandom(options.seed);
  const profile = drawProfile(random);
  await using cluster = await startCluster(options.seed, profile, random);
  const run = new SeedRun(options, cluster, random);
  run.trace(JSON.stringify(profile));
  const checker = new ClusterChecker(cluster, profile, run.trace);
  const nemesis = new Nemesis(cluster, checker, profile, random, run.trace);
  const clients = new Clients(cluster, checker, random, run.trace);
  const onRejection = (error: unknown): void => void checker.errors.push(error);
  process.on('unhandledRejection', onRejection);
  using cleanup = new DisposableStack();
  cleanup.defer(() => void process.off('unhandledRejection', onRejection));
  const result = await run.underFaults(checker, async (requestFaults) => {
    using _ = watchLogs(cluster, checker, options);
    const disturb = cluster.intercept;
    cluster.intercept = (id, request) => disturb(id, withChecks(checker, id, request));
    for (let count = 0; count < FAULTS_PER_SEED && checker.errors.length === 0; count += 1) {
      await cluster.advance(random.below(profile.maxFaultIntervalMs));
      nemesis.inject();
    }
    if (checker.errors.length > 0) return;
    requestFaults.isActive = false;
    clients.isWriting = false;
    await converge(cluster, checker, nemesis, clients);
  });
  return { ...result, events: checker.checks, acknowledged: clients.acknowledged };
}

async function startCluster(seed: number, profile: Profile, random: SeededRandom): Promise<TransactionCluster> {
  const { voters, settings, replicationFactor, minInsyncReplicas, disturbsRequests } = profile;
  const interceptor = (id: number, request: InterceptedRequest): void => cluster.intercept(id, request);
  const cluster: TransactionCluster = new TransactionCluster({
    seed,
    voters,
    brokers: BROKERS,
    settings,
    ...(disturbsRequests && { interceptor }),
  });
  await cluster.startAll();
  const replicas = (): number[] => random.shuffled(BROKERS).slice(0, replicationFactor);
  const configs = { 'min.insync.replicas': String(minInsyncReplicas) };
  const topics = [
    newTopic(TOPIC, PARTITIONS.map(replicas), { ...configs, 'segment.bytes': random.oneIn(2) ? '2000' : '1000000' }),
    newTopic(GROUP_OFFSETS_TOPIC, [replicas()], configs),
  ];
  const response = await cluster.request(1, apis.createTopics, 7, { topics, timeoutMs: 20_000 });
  assert(
    response.topics.every(({ errorCode }) => errorCode === ErrorCode.NONE),
    'topics can be created',
  );
  return cluster;
}

/** At the end, reports the defects that nodes have only logged. A trace also gets the other lines. */
function watchLogs(cluster: TransactionCluster, checker: ClusterChecker, { trace }: SeedOptions): Disposable {
  return {
    [Symbol.dispose]: () => {
      for (const { id, logLines } of cluster.nodes) {
        for (const line of logLines.filter(({ level }) => level !== 'debug').map((fields) => JSON.stringify(fields))) {
          trace?.(`LOG ${id} ${line}`);
          if (DEFECT.test(line)) checker.errors.unshift(new Error(`no node logs a defect: node ${id}, ${line}`));
        }
      }
    },
  };
}

async function converge(
  cluster: TransactionCluster,
  checker: ClusterChecker,
  nemesis: Nemesis,
  clients: Clients,
): Promise<void> {
  const partitions = [...checker.partitions.values()];
  const until = (invariant: string, holds: () => boolean): Promise<void> =>
    cluster.until(() => checker.errors.length > 0 || holds(), `${invariant}: see the trace`);
  const hasConverged = (): boolean => nemesis.hasEnded && partitions.every((partition) => partition.hasConverged);
  await until('all nodes run again', () => nemesis.hasEnded);
  nemesis.electWhereNoReplicaIsEligible();
  await until('all writes have ended', () => clients.writesInFlight === 0);
  await until('all replicas are in sync', hasConverged);
  for (let attempt = 1; !(await cluster.wait(clients.writeToAll())); attempt += 1) {
    assert(
      attempt < LAST_WRITE_ATTEMPTS,
      `a repaired cluster accepts writes: ${partitions.map(({ image }) => describe(image)).join('; ')}`,
    );
  }
  await until('all replicas have the last writes', hasConverged);
  const starts = new Map(partitions.map((partition) => [partition, partition.verifyReplicas()]));
  if (partitions.some(({ mayHaveLostRecords }) => mayHaveLostRecords)) return;
  await until('the group has read all records', () =>
    starts.entries().every(([partition, start]) => partition.topic !== TOPIC || clients.hasGroupRead(partition, start)),
  );
}
