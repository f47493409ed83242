import { apis } from '@seatlog/kafka-protocol';
import type { IncomingStream } from '@seatlog/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../logger.ts';
import { peerChannel } from '../network/peer-connections.ts';
import { clientPort, nodeAt } from '../testing/memory-cluster.ts';
import { BROKERS, SeatsCluster } from '../testing/seats-cluster.ts';
import { GROUP_CLUSTER_SETTINGS, GroupClient, SESSION_MS } from './testing/group-client.ts';
import { GROUP } from './testing/wire-member.ts';

const PORT = 7070;
/** The member's machine, for network cuts. */
const MACHINE = nodeAt(PORT);
const HEARTBEAT_MS = 1000;

/** A member whose process listens on `PORT`. */
async function startMember() {
  const settings = { ...GROUP_CLUSTER_SETTINGS, 'broker.session.timeout.ms': '9000' };
  const cluster = new SeatsCluster({ voters: BROKERS, settings });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const group = new GroupClient(await cluster.startAll());
  let coordinator = await group.coordinator(1);
  const member = await group.join(coordinator, 'worker-1');
  const streams: IncomingStream[] = [];
  const events = { accepted: (stream: IncomingStream) => void streams.push(stream), failed: () => {} };
  const listener = await cluster.network.listen({ host: '127.0.0.1', port: PORT, backlog: 1 }, events);
  const { network, clock } = cluster;
  const channel = peerChannel({ name: 'member', clientId: 'member', network, clock, timers: clock, log: silentLogger });
  const resetPort = () => {
    for (const stream of streams.splice(0)) stream.destroy();
  };
  const closePort = () => {
    listener.close();
    resetPort();
  };
  return {
    cluster,
    streams,
    closePort,
    get coordinator() {
      return coordinator;
    },
    resetConnections() {
      resetPort();
      channel.disconnect(coordinator);
    },
    async heartbeat(change = {}) {
      const peer = { id: coordinator, host: 'memory', port: clientPort(coordinator) };
      const request = { groupId: GROUP, ...member, livenessPort: PORT, heartbeatIntervalMs: HEARTBEAT_MS, ...change };
      channel.send(peer, apis.heartbeat, 4, request, { timeoutMs: SESSION_MS }, () => {});
      await cluster.advance(HEARTBEAT_MS);
    },
    kill() {
      closePort();
      channel.close();
    },
    async findNextCoordinator() {
      const other = coordinator === 1 ? 2 : 1;
      await cluster.until(() => cluster.quorum(other).image.brokers.get(coordinator)?.fenced === true, 'the fence');
      coordinator = await group.coordinator(other);
    },
    isMember: () => cluster.services(coordinator)?.groups.describe(GROUP).group?.members.length === 1,
  };
}

describe('F76: a member that names its liveness port', () => {
  it('is removed as soon as its process has ended', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.kill();
    await member.cluster.advance(200);
    expect(member.isMember()).toBe(false);
  });

  it('is removed within three seconds if its machine is lost', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.cluster.cuts.isolate(MACHINE, BROKERS);
    await member.cluster.advance(2500);
    expect(member.isMember()).toBe(false);
  });

  it('is removed by the next coordinator if both have crashed', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.cluster.kill(member.coordinator);
    member.kill();
    await member.findNextCoordinator();
    await member.cluster.advance(HEARTBEAT_MS + 500);
    expect(member.isMember()).toBe(false);
  });

  it('is removed by the next coordinator if the machine of both is lost', async () => {
    const member = await startMember();
    await member.heartbeat();
    const { cluster } = member;
    const start = cluster.clock.monotonic();
    for (const id of [MACHINE, member.coordinator]) cluster.cuts.isolate(id, BROKERS);
    await member.findNextCoordinator();
    await cluster.until(() => !member.isMember(), 'the member is removed');
    expect(cluster.clock.monotonic() - start).toBeLessThan(5000 - HEARTBEAT_MS);
  });

  it('stays while it is paused and its coordinator changes', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.cluster.kill(member.coordinator);
    await member.findNextCoordinator();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
  });

  it('stays if its heartbeats reach a next coordinator that cannot reach its port', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.cluster.kill(member.coordinator);
    member.closePort();
    await member.findNextCoordinator();
    await member.cluster.advance(HEARTBEAT_MS);
    await member.heartbeat();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
  });

  it('stays while the connection of its heartbeats is open, although its port is closed', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.closePort();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
  });

  it('stays while its heartbeats arrive, although a firewall drops all packets to its port', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.cluster.cuts.isolate(MACHINE, BROKERS);
    for (let count = 0; count < 6; count += 1) await member.heartbeat();
    expect(member.isMember()).toBe(true);
  });

  it('stays if it is the coordinator that is cut off', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.cluster.cuts.isolate(member.coordinator, [MACHINE, ...BROKERS]);
    await member.cluster.advance(4000);
    expect(member.cluster.messages(member.coordinator)).not.toContain('members left the group');
  });

  it('gets only a few connections if its port streams data', async () => {
    const member = await startMember();
    await member.heartbeat();
    let closed = 0;
    const receiver = { memory: () => new Uint8Array(1), received: () => {}, ended: () => void (closed += 1) };
    for (let step = 0; step < 200; step += 1) {
      for (const stream of member.streams.splice(0).map((incoming) => incoming.open(receiver))) {
        stream.resume();
        stream.write([new Uint8Array(10_000)], 10_000, () => {});
      }
      await member.cluster.advance(25);
    }
    expect(closed).toBeGreaterThan(0);
    expect(closed).toBeLessThan(12);
    expect(member.isMember()).toBe(true);
  });

  it('stays while it is paused, even if all its connections are reset', async () => {
    const member = await startMember();
    await member.heartbeat();
    for (let second = 0; second < 10; second += 1) {
      member.resetConnections();
      await member.cluster.advance(1000);
    }
    expect(member.isMember()).toBe(true);
  });

  it('stays for its successor if its last heartbeat has named no port', async () => {
    const member = await startMember();
    await member.heartbeat();
    await member.heartbeat({ generationId: -1, livenessPort: 0 });
    member.kill();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
    member.cluster.kill(member.coordinator);
    await member.findNextCoordinator();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
  });

  it('stays if the coordinator has never reached that port', async () => {
    const member = await startMember();
    await member.heartbeat({ livenessPort: PORT + 1 });
    member.kill();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
    expect(member.cluster.messages(member.coordinator)).toContainEqual(expect.stringMatching(/^Cannot watch/));
  });

  it.each([
    ['without the port', { livenessPort: 0 }],
    ['of a stranger', { memberId: 'stranger', groupInstanceId: null }],
  ])('is not watched after a heartbeat %s', async (_kind, change) => {
    const member = await startMember();
    await member.heartbeat(change);
    expect(member.streams).toEqual([]);
    member.kill();
    await member.cluster.advance(SESSION_MS / 2);
    expect(member.isMember()).toBe(true);
  });

  it('is no longer watched some time after its last heartbeat', async () => {
    const member = await startMember();
    await member.heartbeat();
    await member.cluster.advance(SESSION_MS);
    member.resetConnections();
    await member.cluster.advance(3000);
    expect(member.streams).toEqual([]);
  });
});
