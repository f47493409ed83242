/**
 * The search for faults (`npm run simulate`): whole nodes and real clients in virtual time, while any number of nodes,
 * disks and connections fail. Invariants are checked after each step of a replica and each change of the metadata. When
 * the faults have ended, the cluster must converge. See CONTRIBUTING.md#search-for-rare-faults.
 *
 * In a trace, `LEADS` shows the committed state of a partition. `epoch 1.2` means leader epoch 1 and partition epoch 2.
 */
import assert from 'node:assert/strict';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { ELR_FEATURE, GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { BrokerPorts } from '../../broker-ports.ts';
import type { InterceptedRequest } from '../../requests/request-interceptor.ts';
import { newTopic } from '../../testing/requests.ts';
import { COMPACTED, type SeedOptions, type SeedResult, SeedRun } from '../../transactions/testing/seed-run.ts';
import { TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import { Clients } from './clients.ts';
import { ClusterChecker } from './cluster-checker.ts';
import { FaultyClocks } from './faulty-clocks.ts';
import { Nemesis } from './nemesis.ts';
import { describe } from './partition-checker.ts';
import { PeerNetwork } from './peer-network.ts';
import { Probes } from './probes.ts';
import { drawProfile, PARTITIONS, pick, type Profile, TOPIC } from './profile.ts';
import { withChecks } from './request-checks.ts';
import { SingleFaults } from './single-faults.ts';

const FAULTS_PER_SEED = 20;
const PROBES_PER_FAULT = 3;
const LAST_WRITE_ATTEMPTS = 5;
/** Enough for the commit of a member in a repaired cluster, also on a slow disk. */
const COMMIT_MS = 1000;
const SAFE_DOWNGRADE = 2;
const DEFECT = /"name":"(TypeError|RangeError|ReferenceError|AssertionError)"|LOG_INVARIANT_BROKEN/;

export async function simulate(options: SeedOptions): Promise<SeedResult> {
  const random = new SeededRandom(options.seed);
  const profile = drawProfile(random);
  const network = new PeerNetwork(profile.network, random);
  const clocks = new FaultyClocks(random);
  await using cluster = await startCluster(options.seed, profile, (id, ports) => ({
    ...ports,
    ...(profile.faults.includes('clock-jump') && clocks.portsOf(id, ports)),
    network: network.networkOf(id, ports),
  }));
  await createTopics(cluster, profile, random);
  const run = new SeedRun(options, cluster, random);
  run.trace(JSON.stringify(profile));
  const checker = new ClusterChecker(cluster, profile, run.trace);
  const nemesis = new Nemesis(cluster, checker, clocks, profile, random, run.trace);
  const clients = new Clients(cluster, checker, profile, random, run.trace);
  const probes = new Probes(cluster, checker, clients, random);
  checker.quorum.observe(network, (check) => checker.attempt(check));
  const onRejection = (error: unknown): void => void checker.errors.push(error);
  process.on('unhandledRejection', onRejection);
  using cleanup = new DisposableStack();
  cleanup.defer(() => void process.off('unhandledRejection', onRejection));
  const result = await run.underFaults(checker, async (requestFaults) => {
    using _ = watchLogs(cluster, checker, options);
    const disturb = cluster.intercept;
    cluster.intercept = (id, request) => disturb(id, withChecks(checker, id, request));
    network.isFaulty = true;
    for (let count = 0; count < FAULTS_PER_SEED && checker.errors.length === 0; count += 1) {
      const intervalMs = random.below(profile.maxFaultIntervalMs);
      for (let probe = 0; probe < PROBES_PER_FAULT; probe += 1) {
        probes.send(pick(random, profile.brokers));
        await cluster.advance(intervalMs / PROBES_PER_FAULT);
      }
      nemesis.inject();
      if (random.oneIn(8)) clients.replaceMember();
    }
    if (checker.errors.length > 0) return;
    requestFaults.isActive = false;
    network.isFaulty = false;
    clients.isWriting = false;
    await converge(cluster, checker, nemesis, clients, probes);
    if (checker.errors.length > 0) return;
    await new SingleFaults(cluster, nemesis, profile, random, run.trace).injectOne();
    checker.fences.verify();
  });
  return { ...result, events: checker.checks, acknowledged: clients.acknowledged };
}

async function startCluster(
  seed: number,
  { voters, brokers, settings, disturbsRequests, hasElr }: Profile,
  wrapPorts: (id: number, ports: BrokerPorts) => BrokerPorts,
): Promise<TransactionCluster> {
  const interceptor = (id: number, request: InterceptedRequest): void => cluster.intercept(id, request);
  const options = { seed, voters, brokers, settings, wrapPorts, ...(disturbsRequests && { interceptor }) };
  const cluster: TransactionCluster = new TransactionCluster(options);
  await cluster.startAll();
  if (hasElr) return cluster;
  const featureUpdates = [{ feature: ELR_FEATURE, maxVersionLevel: 0, upgradeType: SAFE_DOWNGRADE }];
  const { errorCode } = await cluster.request(1, apis.updateFeatures, 2, { featureUpdates, timeoutMs: 20_000 });
  assert(errorCode === ErrorCode.NONE, 'ELR can be disabled');
  return cluster;
}

async function createTopics(cluster: TransactionCluster, profile: Profile, random: SeededRandom): Promise<void> {
  const { brokers, replicationFactor, oldRecords } = profile;
  const replicas = (): number[] => random.shuffled(brokers).slice(0, replicationFactor);
  const configs = {
    'min.insync.replicas': pick(random, ['1', '2', '2']),
    'segment.bytes': oldRecords === 'kept' ? pick(random, ['1000', '1000000']) : pick(random, ['400', '1000']),
    ...(oldRecords === 'compacted' && COMPACTED),
  };
  const retention = oldRecords === 'expired' && { 'retention.bytes': String(random.below(1500)) };
  const topics = [
    newTopic(TOPIC, PARTITIONS.map(replicas), { ...configs, ...retention }),
    newTopic(GROUP_OFFSETS_TOPIC, [replicas()], { ...configs, 'segment.bytes': '2000' }),
  ];
  const response = await cluster.request(1, apis.createTopics, 7, { topics, timeoutMs: 20_000 });
  assert(
    response.topics.every(({ errorCode }) => errorCode === ErrorCode.NONE),
    'topics can be created',
  );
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
  probes: Probes,
): Promise<void> {
  const partitions = [...checker.partitions.values()];
  const until = (invariant: string, holds: () => boolean): Promise<void> =>
    cluster.until(() => checker.errors.length > 0 || holds(), `${invariant}: see the trace`);
  const hasConverged = (): boolean => nemesis.hasEnded && partitions.every((partition) => partition.hasConverged);
  await until('all nodes run again', () => nemesis.hasEnded);
  nemesis.corruption.replaceOfflineDisk();
  await until('all nodes run again', () => nemesis.hasEnded);
  await until('all writes have ended', () => clients.writesInFlight === 0);
  await until('all replicas are in sync', hasConverged);
  await until('corruption is repaired', () => hasConverged() && nemesis.corruption.verifyRepair());
  for (let attempt = 1; !(await cluster.wait(clients.writeToAll())); attempt += 1) {
    assert(
      attempt < LAST_WRITE_ATTEMPTS,
      `a repaired cluster accepts writes: ${partitions.map(({ image }) => describe(image)).join('; ')}`,
    );
  }
  await until('all replicas have the last writes', hasConverged);
  if (checker.errors.length > 0) return;
  for (const partition of partitions) partition.verifyReplicas();
  if (partitions.some(({ mayHaveLostRecords }) => mayHaveLostRecords)) return;
  await until('each partition has one owner in the group', () => clients.hasEachPartitionOneOwner);
  const read = partitions.filter(({ topic }) => topic === TOPIC);
  const untilRead = (): Promise<void> =>
    until('the group has read all records', () => read.every((partition) => clients.hasGroupRead(partition)));
  await untilRead();
  const endOffsets = (): readonly number[] => read.map(({ lastCommittedOffset }) => lastCommittedOffset + 1);
  // A member does not repeat a commit that has failed, but commits again after its next record.
  for (let attempt = 1; (await cluster.wait(probes.committedOffsets()))?.join() !== endOffsets().join(); attempt += 1) {
    assert(attempt <= LAST_WRITE_ATTEMPTS, `the group commits all that it has read: ${endOffsets().join()}`);
    await cluster.wait(clients.writeToAll());
    await untilRead();
    await cluster.advance(COMMIT_MS);
  }
  await cluster.wait(clients.replaceGroup(endOffsets()));
  await cluster.wait(clients.writeToAll());
  await untilRead();
}
