import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { IncomingStream } from '@seatlog/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SeatsCluster } from '../testing/seats-cluster.ts';
import { GROUP_CLUSTER_SETTINGS, GroupClient, SESSION_MS } from './testing/group-client.ts';
import { GROUP } from './testing/wire-member.ts';

const PORT = 7070;

/** A member whose process listens on `PORT`. */
async function startMember() {
  const cluster = new SeatsCluster({ voters: [1, 2, 3], settings: GROUP_CLUSTER_SETTINGS });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const group = new GroupClient(await cluster.startAll());
  const coordinator = await group.coordinator(1);
  const member = await group.join(coordinator, 'worker-1');
  const streams: IncomingStream[] = [];
  const events = { accepted: (stream: IncomingStream) => void streams.push(stream), failed: () => {} };
  const listener = await cluster.network.listen({ host: '127.0.0.1', port: PORT, backlog: 1 }, events);
  const resetConnections = () => {
    for (const stream of streams.splice(0)) stream.destroy();
  };
  return {
    cluster,
    streams,
    resetConnections,
    async heartbeat(change = {}) {
      await cluster.request(coordinator, apis.heartbeat, 4, {
        groupId: GROUP,
        ...member,
        livenessPort: PORT,
        ...change,
      });
      await cluster.advance(1000);
    },
    kill() {
      listener.close();
      resetConnections();
    },
    isMember: async () => (await group.heartbeat(coordinator, member)) === ErrorCode.NONE,
  };
}

describe('F76: a member that names its liveness port', () => {
  it('is removed as soon as its process has ended', async () => {
    const member = await startMember();
    await member.heartbeat();
    member.kill();
    await member.cluster.advance(200);
    expect(await member.isMember()).toBe(false);
  });

  it('stays while it is paused, even if all its connections are reset', async () => {
    const member = await startMember();
    await member.heartbeat();
    for (let second = 0; second < 10; second += 1) {
      member.resetConnections();
      await member.cluster.advance(1000);
    }
    expect(await member.isMember()).toBe(true);
  });

  it('stays for its successor if its last heartbeat has named no port', async () => {
    const member = await startMember();
    await member.heartbeat();
    await member.heartbeat({ generationId: -1, livenessPort: 0 });
    member.kill();
    await member.cluster.advance(SESSION_MS / 2);
    expect(await member.isMember()).toBe(true);
  });

  it('stays if the coordinator has never reached that port', async () => {
    const member = await startMember();
    await member.heartbeat({ livenessPort: PORT + 1 });
    await member.cluster.advance(SESSION_MS / 2);
    expect(await member.isMember()).toBe(true);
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
    expect(await member.isMember()).toBe(true);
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
