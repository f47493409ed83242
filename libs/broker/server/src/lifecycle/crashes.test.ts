import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { Network } from '@seatlog/runtime';
import { describe, expect, it } from 'vitest';
import { CRASH_MESSAGE } from '../controller/active-controller-service.ts';
import { silentLogger } from '../logger.ts';
import { peerChannel } from '../network/peer-connections.ts';
import { controllerPort, type MemoryClusterOptions } from '../testing/memory-cluster.ts';
import { registrationOf } from '../testing/requests.ts';
import { BROKERS, CONTROLLER, SeatsCluster, SESSION_MS } from '../testing/seats-cluster.ts';

/** In virtual time. */
const FAILOVER_MS = 400;
const HEARTBEAT_MS = 500;
const COMBINED = { voters: [1, 2, 3] };
const CONTROLLER_PEER = { id: CONTROLLER, host: 'memory', port: controllerPort(CONTROLLER) };

async function settledCluster(options: Partial<MemoryClusterOptions> = {}, replicas: readonly number[] = BROKERS) {
  const cluster = await new SeatsCluster(options).startAll(replicas, { 'min.insync.replicas': '2' });
  await cluster.advance(1000);
  return cluster;
}

async function timeOf(cluster: SeatsCluster, action: () => Promise<unknown>): Promise<number> {
  const start = cluster.clock.monotonic();
  await action();
  return cluster.clock.monotonic() - start;
}

function fences(cluster: SeatsCluster): readonly unknown[] {
  return cluster.nodes.flatMap(({ id }) => cluster.messages(id)).filter((text) => String(text).startsWith('Fencing'));
}

function channelOf({ network, clock }: SeatsCluster) {
  return peerChannel({ name: 'test', clientId: 'test', network, clock, timers: clock, log: silentLogger });
}

/** The proxies in front of the listeners of these nodes are away for a second. */
async function restartProxies(cluster: SeatsCluster, ids: readonly number[]): Promise<void> {
  for (const id of ids) cluster.cuts.refusing.add(id);
  cluster.cuts.reset((_from, to) => ids.includes(to));
  await cluster.advance(1000);
  cluster.cuts.refusing.clear();
  await cluster.advance(SESSION_MS);
}

function resetAll(cluster: SeatsCluster, id: number): void {
  cluster.cuts.reset((from, to) => from === id || to === id);
}

/** Replaces `connect` in the network of the controller. */
function controllerConnects(connect: (inner: Network) => Network['connect']): Partial<MemoryClusterOptions> {
  return {
    wrapPorts: (id, ports) =>
      id === CONTROLLER ? { ...ports, network: { ...ports.network, connect: connect(ports.network) } } : ports,
  };
}

describe.each(['refuses', 'is silent'])('F20: a crashed broker whose address %s', (address) => {
  function crash(cluster: SeatsCluster, id: number): void {
    cluster.kill(id);
    if (address === 'is silent') cluster.cuts.silent.add(id);
  }

  it('is replaced at once', async () => {
    await using cluster = await settledCluster();
    expect(await cluster.isConfirmed(1, 'before')).toBe(true);
    crash(cluster, 1);
    expect(await timeOf(cluster, () => cluster.nextLeader(1))).toBeLessThan(FAILOVER_MS);
    expect(await cluster.produce(cluster.partition().leader, 'after')).toEqual({ errorCode: 0, baseOffset: 1 });
    expect(fences(cluster)).toEqual([CRASH_MESSAGE]);
  });

  it.each([1, 2, 3, 4])('is replaced at once if it was the controller, seed %i', async (seed) => {
    await using cluster = await settledCluster({ ...COMBINED, brokers: [1, 2, 3, 4], seed });
    const controller = cluster.quorum(1).leader.id;
    crash(cluster, controller);
    const isKnownToAll = (): boolean =>
      cluster.running.every(({ id }) => cluster.quorum(id).image.brokers.get(controller)?.fenced);
    expect(await timeOf(cluster, () => cluster.until(isKnownToAll, 'the fence'))).toBeLessThan(FAILOVER_MS + 100);
    expect(fences(cluster)).toEqual([CRASH_MESSAGE]);
  });

  it('is replaced together with another one, and the partition waits for both as after a timeout', async () => {
    await using cluster = await settledCluster({}, [1, 2]);
    expect(await cluster.isConfirmed(1, 'before')).toBe(true);
    for (const id of [1, 2]) crash(cluster, id);
    await cluster.advance(FAILOVER_MS);
    expect(cluster.partition()).toMatchObject({ leader: -1, isr: [] });
    expect(new Set(cluster.partition().elr)).toEqual(new Set([1, 2]));
    cluster.cuts.silent.clear();
    await cluster.start([1, 2]);
    await cluster.wholeIsr();
    expect(await cluster.produce(cluster.partition().leader, 'after')).toEqual({ errorCode: 0, baseOffset: 1 });
  });
});

it.each([0, 125, 250, 375])(
  'F20: a new leader commits at once, although its other partitions are quiet: %i',
  async (ms) => {
    await using cluster = await settledCluster();
    expect(await cluster.createTopic(1, 'quiet', [[2, 3, 1]])).toBe(ErrorCode.NONE);
    await cluster.advance(1000 + ms);
    cluster.kill(1);
    expect(await cluster.nextLeader(1)).toBe(2);
    const write = async (): Promise<void> => expect(await cluster.isConfirmed(2, 'after')).toBe(true);
    expect(await timeOf(cluster, write)).toBeLessThan(100);
  },
);

it.each([
  ['is closed at once', 0],
  ['is closed later', 300],
])('F20: a late heartbeat does not unfence a crashed broker, if its connection %s', async (_when, openMs) => {
  await using cluster = await settledCluster();
  const brokerEpoch = cluster.registration(1)?.epoch ?? -1;
  cluster.kill(1);
  await cluster.nextLeader(1);
  const channel = channelOf(cluster);
  const request = {
    brokerId: 1,
    brokerEpoch,
    currentMetadataOffset: cluster.image.lastOffset,
    wantFence: false,
    wantShutDown: false,
  };
  const outcome = new Promise((done) =>
    channel.send(CONTROLLER_PEER, apis.brokerHeartbeat, 1, request, { timeoutMs: 1000 }, done),
  );
  expect(await cluster.wait(outcome)).toMatchObject({ response: { errorCode: 0, isFenced: true } });
  await cluster.advance(openMs);
  channel.close();
  await cluster.advance(SESSION_MS);
  expect(cluster.registration(1)?.fenced).toBe(true);
  expect(fences(cluster)).toEqual([CRASH_MESSAGE]);
});

describe('F20: a new process of a broker', () => {
  it.each([1, 2, 3])('registers at once at a controller that has not seen the old one end, seed %i', async (seed) => {
    await using cluster = await settledCluster({ ...COMBINED, seed });
    for (const id of BROKERS) cluster.kill(id);
    await cluster.start(BROKERS);
    expect(BROKERS.flatMap((id) => cluster.messages(id))).not.toContain('Rejected broker registration');
  });

  it('registers at once, even if it listens before the controller has checked its address', async () => {
    await using cluster = await settledCluster();
    cluster.kill(1);
    expect(await timeOf(cluster, () => cluster.start([1]))).toBeLessThan(1000);
    await cluster.wholeIsr();
  });

  it('is rejected while the old one lives, even with a copy of its log directory', async () => {
    await using cluster = await settledCluster();
    const { epoch, logDirs = [], features = [] } = cluster.registration(1) ?? {};
    const request = {
      ...registrationOf(1, 'AAAAAAAAAAAAAAAAAAAAAg'),
      clusterId: cluster.quorum(1).clusterId,
      listeners: [],
      logDirs,
      features,
    };
    const channel = channelOf(cluster);
    const register = () =>
      cluster.wait(
        new Promise((done) =>
          channel.send(CONTROLLER_PEER, apis.brokerRegistration, 4, request, { timeoutMs: 1000 }, done),
        ),
      );
    const rejected = { response: { errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION } };
    expect(await register()).toMatchObject(rejected);
    cluster.cuts.reset((_from, to) => to === 1);
    await cluster.advance(100);
    expect(await register()).toMatchObject(rejected);
    expect(cluster.registration(1)).toMatchObject({ epoch, fenced: false });
  });
});

describe('R14: a living broker keeps its session', () => {
  it.each([
    ['is paused', () => {}],
    ['is paused with a full accept queue', (cluster) => cluster.cuts.silent.add(1)],
    ['is paused, and its connections are reset', (cluster) => resetAll(cluster, 1)],
    [
      'has a full accept queue, and has closed its own connections',
      (cluster) => {
        cluster.cuts.silent.add(1);
        cluster.cuts.reset((from) => from === 1);
      },
    ],
  ] as [string, (cluster: SeatsCluster) => unknown][])('until its timeout if it %s', async (_what, disturb) => {
    await using cluster = await settledCluster();
    cluster.pause(1);
    disturb(cluster);
    expect(await timeOf(cluster, () => cluster.nextLeader(1))).toBeGreaterThanOrEqual(SESSION_MS - HEARTBEAT_MS);
    expect(fences(cluster)).toEqual(['Fencing broker: session timed out']);
  });

  it.each([{}, COMBINED])('if all connections are reset again and again: %j', async (options) => {
    await using cluster = await settledCluster(options);
    for (const pauseMs of [1000, 1000, 10, 30, 100, 300, 600, 1000, 1000]) {
      cluster.cuts.reset(() => true);
      await cluster.advance(pauseMs);
    }
    expect(fences(cluster)).toEqual([]);
  });

  it('if it can no longer be reached, while its own connections stay open', async () => {
    await using cluster = await settledCluster();
    cluster.cuts.silent.add(1);
    cluster.cuts.reset((_from, to) => to === 1);
    await cluster.advance(HEARTBEAT_MS * 3);
    // The heartbeats since then have refuted the evidence.
    cluster.cuts.reset((from) => from === 1);
    await cluster.advance(SESSION_MS);
    expect(fences(cluster)).toEqual([]);
  });

  it.each([{}, COMBINED])('if the proxy in front of each node restarts in turn: %j', async (options) => {
    await using cluster = await settledCluster(options);
    for (let round = 0; round < 2; round += 1) await restartProxies(cluster, [cluster.quorum(1).leader.id]);
    for (const id of BROKERS) await restartProxies(cluster, [id]);
    expect(fences(cluster)).toEqual([]);
  });

  it.each([{}, COMBINED])('if the proxies in front of all nodes restart together: %j', async (options) => {
    await using cluster = await settledCluster(options);
    await restartProxies(cluster, [...BROKERS, CONTROLLER]);
    expect(fences(cluster)).toEqual([]);
  });

  it('if the controller has never reached its listener', async () => {
    await using cluster = await settledCluster(
      controllerConnects((inner) => (address, receiver) => inner.connect({ ...address, port: 1 }, receiver)),
    );
    resetAll(cluster, 1);
    await cluster.advance(SESSION_MS);
    expect(fences(cluster)).toEqual([]);
  });

  it('if the controller cannot resolve its name, or has no files for a connection', async () => {
    const failure = { reason: '' };
    await using cluster = await settledCluster(
      controllerConnects((inner) => (address, receiver) => {
        const refused = (): void => receiver.refused(failure.reason);
        return failure.reason === ''
          ? inner.connect(address, receiver)
          : inner.connect({ ...address, port: 1 }, { ...receiver, refused });
      }),
    );
    for (const reason of ['getaddrinfo EAI_AGAIN broker-1', 'connect EMFILE']) {
      failure.reason = reason;
      resetAll(cluster, 1);
      await cluster.advance(SESSION_MS);
      failure.reason = '';
      await cluster.advance(SESSION_MS);
    }
    expect(fences(cluster)).toEqual([]);
  });

  it('if the controller is paused while it checks the address', async () => {
    await using cluster = await settledCluster();
    resetAll(cluster, 1);
    await cluster.advance(20);
    cluster.pause(CONTROLLER);
    await cluster.advance(2000);
    cluster.resume(CONTROLLER);
    await cluster.advance(SESSION_MS);
    expect(fences(cluster)).toEqual([]);
  });

  it('if it loses its office as the controller', async () => {
    await using cluster = await settledCluster({ ...COMBINED, settings: { 'broker.session.timeout.ms': '9000' } });
    const controller = cluster.quorum(1).leader.id;
    const other = controller === 1 ? 2 : 1;
    cluster.pause(controller);
    resetAll(cluster, controller);
    await cluster.until(() => ![-1, controller].includes(cluster.quorum(other).leader.id), 'another controller');
    await cluster.advance(1000);
    cluster.resume(controller);
    await cluster.advance(9000);
    expect(fences(cluster)).toEqual([]);
  });
});
