import type { ConsumerOptions } from '@seatlog/kafka-client';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { spawnClient } from '../transactions/testing/client-process.ts';
import { TransactionCluster } from '../transactions/testing/transaction-cluster.ts';
import { SimulatedMember } from './testing/simulated-member.ts';
import { simulate } from './testing/simulation.ts';

const COORDINATOR = 3;

const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
const SEEDS = [FIRST_SEED, FIRST_SEED + 1, FIRST_SEED + 2];

it.each(SEEDS)('M3: each partition has one owner under the faults of seed %i', { tags: 'long' }, async (seed) => {
  expect(await simulate({ seed })).toMatchObject({ failure: null });
});

describe('consumers with the consumer protocol', () => {
  let cluster: TransactionCluster;
  let random: SeededRandom;
  beforeEach(async () => {
    random = new SeededRandom(1);
    cluster = await TransactionCluster.create(1, {}, { 'group.consumer.session.timeout.ms': '3000' });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  const spawn = () => spawnClient(cluster, random, 'test');
  async function join(options: ConsumerOptions = {}): Promise<SimulatedMember> {
    const member = new SimulatedMember(spawn(), options);
    await cluster.until(() => member.owned.size > 0 || member.error !== null, 'the member has joined');
    return member;
  }

  it('M6: keep their partitions and can commit after a failover', async () => {
    const [first, second] = [await join(), await join()];
    await cluster.failOver(COORDINATOR);
    await cluster.wait(first.consumer.commit([{ topic: 'in', partition: 0, offset: 0 }]));
    expect(first.events).toEqual(['assigned in-0,in-1', 'revoked in-1']);
    expect(second.events).toEqual(['assigned in-1']);
  });

  it('M3: receive a new partition that their metadata does not contain yet', async () => {
    const member = await join();
    await cluster.wait(spawn().client.admin().createPartitions({ in: 3 }));
    await cluster.until(() => member.owned.has('in-2'), 'the new partition is assigned');
    expect(member.events).toEqual(['assigned in-0,in-1', 'assigned in-2']);
  });

  it('M2: restart as static members without affecting the others', async () => {
    const [other, original] = [await join(), await join({ groupInstanceId: 'a' })];
    expect((await join({ groupInstanceId: 'a' })).error).toMatchObject({ code: 'UNRELEASED_INSTANCE_ID' });
    await cluster.wait(original.consumer.close());
    await cluster.advance(1000);
    expect((await join({ groupInstanceId: 'a' })).events).toEqual(['assigned in-1']);
    expect(other.events).toHaveLength(2);
  });

  it('M2: lose their partitions when they are removed, and rejoin with the same id', async () => {
    const member = await join();
    const memberId = member.consumer.health().memberId ?? '';
    const members = [{ memberId, groupInstanceId: null, reason: null }];
    await cluster.request(COORDINATOR, apis.leaveGroup, 5, { groupId: 'workers', memberId: '', members });
    await cluster.until(() => member.events.length === 3, 'the member has rejoined');
    expect(member.events.slice(1)).toEqual(['lost in-0,in-1', 'assigned in-0,in-1']);
    expect(member.consumer.health()).toMatchObject({ memberId, generation: 3, healthy: true });
  });

  it('leave when a batch takes too long, and rejoin at the next poll', async () => {
    const [slow, other] = [await join({ maxPollIntervalMs: 500 }), await join()];
    slow.batchMs = 2000;
    await cluster.wait(spawn().client.producer().send({ topic: 'in', partition: 0, value: 'a' }));
    await cluster.until(() => other.owned.size === 2, 'the other member has taken over');
    expect(slow.events.at(-1)).toBe('lost in-0');
    await cluster.until(() => slow.owned.size === 1, 'the slow member has rejoined');
  });

  it('M1: retry a commit with a stale epoch', async () => {
    const { consumer, process } = await join();
    const passOn = cluster.intercept;
    cluster.intercept = (id, request) => {
      if (request.api !== apis.offsetCommit) return passOn(id, request);
      cluster.intercept = passOn;
      request.respond({
        topics: [{ name: 'in', partitions: [{ partitionIndex: 0, errorCode: ErrorCode.STALE_MEMBER_EPOCH }] }],
      });
    };
    await cluster.wait(consumer.commit([{ topic: 'in', partition: 0, offset: 7 }]));
    expect(await cluster.wait(process.client.admin().fetchOffsets('workers'))).toMatchObject([{ offset: 7 }]);
  });

  it('M7: can be replaced by classic consumers, and replace them', async () => {
    const admin = spawn().client.admin();
    for (const type of ['consumer', 'classic', 'consumer'] as const) {
      const { consumer } = await join({ groupProtocol: type });
      expect(await cluster.wait(admin.listGroups())).toMatchObject([{ type, state: 'Stable' }]);
      expect(await cluster.wait(admin.describeGroups(['workers']))).toMatchObject([
        { type, members: [{ assignment: consumer.assignment }] },
      ]);
      await cluster.wait(consumer.close());
    }
    await cluster.wait(admin.deleteGroups(['workers']));
    expect(await cluster.wait(admin.listGroups())).toEqual([]);
  });

  it.each(['range', 'cooperative-sticky'] as const)(
    'M7: replace consumers with the assignor %s one by one, and are replaced by them',
    async (assignor) => {
      const admin = spawn().client.admin();
      const classic = { groupProtocol: 'classic', assignors: [assignor], heartbeatIntervalMs: 200 } as const;
      const members = [await join(classic), await join(classic)];
      for (const options of [{}, {}, classic, classic]) {
        const stopped = members.shift() as SimulatedMember;
        await cluster.wait(stopped.consumer.close());
        members.push(new SimulatedMember(spawn(), options));
        await cluster.until(() => {
          const owned = members.flatMap((member) => [...member.owned]);
          expect(new Set(owned).size).toBe(owned.length);
          return members.every((member) => member.owned.size === 1);
        }, 'each member has a partition');
        expect([stopped.error, stopped.events.filter((event) => event.startsWith('lost'))]).toEqual([null, []]);
      }
      await cluster.advance(2000);
      await cluster.failOver(COORDINATOR);
      expect(await cluster.wait(admin.listGroups())).toMatchObject([{ type: 'classic', state: 'Stable' }]);
      expect(members.flatMap(({ events }) => events).join()).not.toContain('lost');
    },
  );

  it('fail with wrong options or a failing callback, and free their partitions', async () => {
    await expect(join({ sessionTimeoutMs: 9000 })).rejects.toThrow('sessionTimeoutMs does not apply');
    expect((await join({ remoteAssignor: 'other' })).error).toMatchObject({ code: 'UNSUPPORTED_ASSIGNOR' });
    const { error, consumer } = await join({ onAssigned: () => Promise.reject(new Error('broken')) });
    expect(error).toMatchObject({ code: 'REBALANCE_CALLBACK_FAILED' });
    await cluster.wait(consumer.close());
    expect(cluster.services(COORDINATOR)?.groups.summaries()).toMatchObject([{ state: 'Empty' }]);
  });
});
