import { apis, encodeSubscription, type RequestInput } from '@seatlog/kafka-protocol';
import { waitForCoordinator, type Join, joinRequest } from '../group-requests.ts';
import type { Scenario, Session } from '../session.ts';

const SUBSCRIPTION = encodeSubscription({ topics: ['seats'] }, 1);
const PROTOCOL = { protocolType: 'consumer', protocolName: 'range' };

type Member = { readonly memberId: string; readonly generationId: number; readonly groupInstanceId?: string };
type Leaving = NonNullable<RequestInput<typeof apis.leaveGroup>['members']>;

/** Waits for the coordinator of a new group. Returns the usual requests to it, each of which records a step. */
async function newGroup(session: Session, name: string) {
  const groupId = session.name(name);
  await waitForCoordinator(session, groupId);
  const join = async (step: string, overrides: Partial<Join> = {}, version = 9, connection = 'main'): Promise<Member> =>
    memberOf(
      await session.request(step, apis.joinGroup, version, joinRequest(groupId, SUBSCRIPTION, overrides), connection),
    );
  return {
    groupId,
    join,
    /** Joins like a client: the first response contains a member id, and the second request joins the group. */
    async joinNew(step: string): Promise<Member> {
      const { memberId } = await join(`${step} requests a member id`);
      return join(`${step} joins`, { memberId });
    },
    /** `parts` are the assignments by member id. */
    sync(step: string, member: Member, parts: Record<string, string>, overrides: object = {}) {
      const assignments = Object.entries(parts).map(([memberId, text]) => ({
        memberId,
        assignment: Buffer.from(text),
      }));
      return session.request(step, apis.syncGroup, 5, { groupId, ...member, ...PROTOCOL, assignments, ...overrides });
    },
    heartbeat: (step: string, member: Member, overrides: object = {}, version = 4) =>
      session.request(step, apis.heartbeat, version, { groupId, ...member, ...overrides }),
    untilRebalance: (step: string, member: Member) =>
      session.requestUntil(step, apis.heartbeat, 4, { groupId, ...member }, ({ errorCode }) => errorCode !== 0),
    commit(step: string, { generationId, ...member }: Member, committedOffset: number) {
      const topics = [{ name: 'seats', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
      return session.request(step, apis.offsetCommit, 8, {
        groupId,
        generationIdOrMemberEpoch: generationId,
        ...member,
        topics,
      });
    },
    leave: (step: string, members: Leaving, id = groupId) =>
      session.request(step, apis.leaveGroup, 5, { groupId: id, members }),
    describe: (step: string, id = groupId, version = 5) =>
      session.request(step, apis.describeGroups, version, { groups: [id] }),
  };
}

type Group = Awaited<ReturnType<typeof newGroup>>;

function memberOf(response: Member | undefined): Member {
  return { memberId: response?.memberId ?? '', generationId: response?.generationId ?? -1 };
}

async function joins(session: Session): Promise<void> {
  const group = await newGroup(session, 'joined');
  const { join, describe } = group;
  const elsewhere = session.name('elsewhere');
  for (let version = 0; version <= 3; version++) {
    await (await newGroup(session, `old-${version}`)).join(`version ${version}`, {}, version);
  }
  for (let version = 4; version <= 9; version++) await join(`a member id in version ${version}`, {}, version);
  await join('no group', { groupId: '' });
  await join('an unknown member', { memberId: 'nobody' });
  await join('a session that is too short', { sessionTimeoutMs: 1 });
  await join('a session that is too long', { sessionTimeoutMs: 100_000_000 });
  await join('an empty protocol type', { protocolType: '' });
  await join('no protocols', { protocols: [] });
  await join('another group, with an unknown member', { memberId: 'nobody', groupId: elsewhere });
  const alone = await group.joinNew('the first');
  await join('with other protocols', { protocols: [{ name: 'other', metadata: SUBSCRIPTION }] });
  await join('with another protocol type', { protocolType: 'connect' });
  const sync = (step: string, overrides: object = {}) =>
    group.sync(step, alone, { [alone.memberId]: 'mine' }, overrides);
  await describe('described before the assignment');
  await sync('synced with another generation', { generationId: 99 });
  await sync('synced by an unknown member', { memberId: 'nobody' });
  await sync('synced with another protocol', { protocolName: 'other' });
  await sync('synced with another protocol type', { protocolType: 'connect' });
  await sync('synced without a protocol', { protocolType: null, protocolName: null, assignments: [] });
  await sync('synced in an unknown group', { groupId: elsewhere });
  await sync('synced with an empty group id', { groupId: '' });
  await sync('synced');
  await sync('synced again');
  await describe('described');
  await describe('described in an unknown group', elsewhere);
  await describe('described with an empty group id', '');
  for (let version = 0; version <= 5; version++)
    await describe(`described in version ${version}`, group.groupId, version);
  await heartbeats(session, group, alone);
  await leaves(session, group, alone);
}

async function heartbeats(session: Session, { heartbeat }: Group, member: Member): Promise<void> {
  for (let version = 0; version <= 4; version++)
    await heartbeat(`heartbeat in version ${version}`, member, {}, version);
  await heartbeat('heartbeat of another generation', member, { generationId: 99 });
  await heartbeat('heartbeat of an unknown member', member, { memberId: 'nobody' });
  await heartbeat('heartbeat without a member id', member, { memberId: '' });
  await heartbeat('heartbeat in an unknown group', member, { groupId: session.name('elsewhere') });
  await heartbeat('heartbeat with an empty group id', member, { groupId: '' });
  await heartbeat('heartbeat of an unknown instance', member, { groupInstanceId: 'nobody' });
}

async function leaves(session: Session, { groupId, leave }: Group, { memberId }: Member): Promise<void> {
  await leave('an unknown member leaves', [{ memberId: 'nobody' }]);
  await leave('an unknown instance leaves', [{ memberId: '', groupInstanceId: 'nobody' }]);
  await leave('no member leaves', []);
  await leave('leaves an unknown group', [{ memberId: 'nobody' }], session.name('elsewhere'));
  await leave('leaves with an empty group id', [{ memberId: 'nobody' }], '');
  await session.request('an unknown member leaves, version 2', apis.leaveGroup, 2, { groupId, memberId: 'nobody' });
  await leave('leaves', [{ memberId }, { memberId: 'nobody' }]);
  await leave('leaves again', [{ memberId }]);
  await session.requestUntil(
    'described when empty',
    apis.describeGroups,
    5,
    { groups: [groupId] },
    ({ groups }) => groups[0]?.groupState === 'Empty',
  );
}

async function statics(session: Session): Promise<void> {
  const group = await newGroup(session, 'static');
  const instance = { groupInstanceId: 'desk-1' };
  await group.join('an unknown member id with an instance id', { ...instance, memberId: 'nobody' });
  const joined = await group.join('a static member joins', instance);
  const first = { ...joined, ...instance };
  const { memberId } = joined;
  await group.sync('the static member syncs', first, { [memberId]: 'mine' });
  const second = { ...(await group.join('the static member restarts', instance)), ...instance };
  await group.heartbeat('the replaced member sends a heartbeat', first);
  await group.heartbeat('the replaced member sends a heartbeat without its instance id', joined);
  await group.sync('the replaced member syncs', first, { [memberId]: 'mine' });
  await group.join('the replaced member joins', { memberId, ...instance });
  await group.commit('the replaced member commits', first, 1);
  await group.leave('the replaced member leaves', [{ memberId, ...instance }]);
  await group.heartbeat('the restarted member sends a heartbeat', second);
  await group.describe('described');
  await group.leave('an operator removes the static member', [{ memberId: '', ...instance }]);
  await group.describe('described without it');
}

async function rebalance(session: Session): Promise<void> {
  const group = await newGroup(session, 'two');
  const { groupId } = group;
  const first = await group.joinNew('the first');
  await group.sync('the first syncs', first, { [first.memberId]: 'all' });
  const { memberId } = await group.join('the second requests a member id', {}, 9, 'second');
  const joined = session.exchange(apis.joinGroup, 9, joinRequest(groupId, SUBSCRIPTION, { memberId }), 'second');
  await group.untilRebalance('the group is rebalanced', first);
  await group.describe('described during the rebalance');
  await group.sync('the first syncs during the rebalance', first, {});
  await group.commit('the first commits during the rebalance', first, 4);
  const leader = await group.join('the first joins again', { memberId: first.memberId });
  session.record('the second has joined', await joined);
  const second = { memberId, generationId: leader.generationId };
  await group.describe('described between join and sync');
  const synced = session.exchange(apis.syncGroup, 5, { groupId, ...second, ...PROTOCOL, assignments: [] }, 'second');
  await group.sync('the leader syncs', leader, { [leader.memberId]: 'one', [memberId]: 'two' });
  session.record('the second has synced', await synced);
  await group.leave('the first leaves', [{ memberId: first.memberId }]);
  await group.untilRebalance('the second must rejoin', second);
  await group.join('a follower that joins again unchanged', { memberId });
  const groupsNames = [groupId, session.name('elsewhere'), ''];
  await session.request('deleted with a member', apis.deleteGroups, 2, { groupsNames });
  await group.leave('leaves', [{ memberId }]);
  for (let version = 0; version <= 2; version++) {
    await session.request(`deleted in version ${version}`, apis.deleteGroups, version, { groupsNames: [groupId] });
  }
}

export const joiningGroups: Scenario = { name: 'joining-groups', run: joins };
export const staticMembers: Scenario = { name: 'static-members', run: statics };
export const rebalancing: Scenario = { name: 'rebalancing', run: rebalance };
