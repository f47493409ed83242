// @module-tag long
/**
 * Groups of three third-party members, which join, leave, crash and return. The broker crashes as well. All records
 * are handled between two changes, so each value must be handled exactly once.
 */
import { startBroker, until } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { reportLogTails } from '../log-tails.ts';
import { longUnless } from '../long-run.ts';
import { GroupMemberProcess, writeToTopic } from './group-members.ts';

const PARTITIONS = 6;
const SESSION_TIMEOUT_MS = 3000;
const TEST_TIMEOUT_MS = 480_000;
/** Longer than the restart of a crashed member, so that the group does not rebalance. */
const STATIC_SESSION_TIMEOUT_MS = 60_000;

const directory = folderOfSuite();
const broker = fixtureOfSuite(() =>
  startBroker({
    dataDirectory: directory,
    properties: { 'group.min.session.timeout.ms': '1000', 'group.initial.rebalance.delay.ms': '500' },
  }),
);
beforeEach(() => reportLogTails(() => [broker.process]));

class Group {
  readonly #script: string;
  readonly #name: string;
  readonly #sessionTimeoutMs: number;
  readonly #members: GroupMemberProcess[] = [];
  #present: GroupMemberProcess[] = [];
  #written: string[] = [];

  constructor(script: string, name: string, sessionTimeoutMs: number) {
    this.#script = script;
    this.#name = name;
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  get handled(): readonly string[] {
    return this.#members.flatMap(({ handled }) => handled);
  }

  get written(): readonly string[] {
    return this.#written;
  }

  join(name: string, instanceId: string | null = null): GroupMemberProcess {
    const member = new GroupMemberProcess(name, this.#script, {
      brokers: broker.address,
      topic: this.#name,
      group: this.#name,
      sessionTimeoutMs: this.#sessionTimeoutMs,
      instanceId,
    });
    this.#members.push(member);
    this.#present.push(member);
    return member;
  }

  async leave(member: GroupMemberProcess): Promise<void> {
    this.#present = this.#present.filter((each) => each !== member);
    const code = await member.leave();
    if (code !== 0) throw new Error(`${member.describe()} exited with code ${code}`);
  }

  async crash(member: GroupMemberProcess): Promise<void> {
    this.#present = this.#present.filter((each) => each !== member);
    await member.crash();
  }

  async waitForAssignment(): Promise<void> {
    const partitionsPerMember = PARTITIONS / this.#present.length;
    await this.#until('partitions distributed equally', () => {
      const assigned = this.#present.flatMap(({ partitions }) => partitions);
      return (
        new Set(assigned).size === PARTITIONS &&
        this.#present.every(({ partitions }) => partitions.length === partitionsPerMember)
      );
    });
  }

  async write(prefix: string, count: number): Promise<void> {
    const values = Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
    await writeToTopic(broker.address, this.#name, PARTITIONS, values);
    this.#written = [...this.#written, ...values];
    const expected = new Set(this.#written);
    await this.#until('all written records handled', () => {
      const handled = new Set(this.handled);
      return expected.isSubsetOf(handled);
    });
  }

  async killAll(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.crash()));
  }

  async #until(description: string, condition: () => boolean): Promise<void> {
    const describeState = (): string => this.#present.map((member) => member.describe()).join('\n');
    await until(description, condition, { describeState });
  }
}

async function runInGroup(
  script: string,
  name: string,
  scenario: (group: Group) => Promise<void>,
  sessionTimeoutMs = SESSION_TIMEOUT_MS,
): Promise<void> {
  const group = new Group(script, name, sessionTimeoutMs);
  try {
    await writeToTopic(broker.address, name, PARTITIONS, []);
    await scenario(group);
  } finally {
    await group.killAll();
  }
}

describe.each<readonly [string, string]>([
  ['kafkajs', 'kafkajs-member.ts'],
  ['@platformatic/kafka', 'platformatic-member.ts'],
])('a group of %s members', (client, script) => {
  const topic = (scenario: string): string => `${scenario}-${client.replaceAll(/[^a-z]/g, '')}`;

  it(
    'K13: reassigns partitions when members join, crash, leave and return, and delivers each record once',
    // @platformatic/kafka waits for half a minute after each crash.
    { ...longUnless(client === 'kafkajs'), timeout: TEST_TIMEOUT_MS },
    () =>
      runInGroup(script, topic('changes'), async (group) => {
        const ada = group.join('ada');
        await group.waitForAssignment();
        await group.write('alone', 60);

        const bob = group.join('bob');
        const eve = group.join('eve');
        await group.waitForAssignment();
        await group.write('three', 120);

        await group.crash(eve);
        await group.waitForAssignment();
        await group.write('after the crash', 60);

        await group.leave(ada);
        await group.waitForAssignment();
        await group.write('after the leave', 60);

        group.join('kim');
        group.join('lea');
        await group.waitForAssignment();
        await group.write('three again', 120);

        expect(bob.handled.length).toBeGreaterThan(0);
        expect(group.handled.toSorted()).toEqual(group.written.toSorted());
      }),
  );

  it(
    'F28, K11: survives a crash of the broker and continues from its committed offsets',
    { tags: 'long', timeout: TEST_TIMEOUT_MS },
    () =>
      runInGroup(script, topic('outlives'), async (group) => {
        for (const name of ['ada', 'bob', 'eve']) group.join(name);
        await group.waitForAssignment();
        await group.write('before', 120);

        broker.process.kill('SIGKILL');
        await broker.process.exited;
        await broker.process.restart();
        await group.write('after', 120);
        await group.waitForAssignment();

        expect(group.handled.toSorted()).toEqual(group.written.toSorted());
      }),
  );
});

describe('static members with @platformatic/kafka', { tags: 'long' }, () => {
  it(
    'get their partitions back after a crash, without a rebalance of the other members',
    () =>
      runInGroup(
        'platformatic-member.ts',
        'static-members',
        async (group) => {
          const [north, south] = [group.join('north', 'till-north'), group.join('south', 'till-south')];
          const west = group.join('west', 'till-west');
          await group.waitForAssignment();
          await group.write('before', 60);
          const partitionsBefore = south.partitions;
          const assignmentsBefore = [north.assignments, west.assignments];

          await group.crash(south);
          const restarted = group.join('south again', 'till-south');
          await group.waitForAssignment();
          await group.write('after', 60);

          expect(restarted.partitions).toEqual(partitionsBefore);
          expect([north.assignments, west.assignments]).toEqual(assignmentsBefore);
          expect(group.handled.toSorted()).toEqual(group.written.toSorted());
        },
        STATIC_SESSION_TIMEOUT_MS,
      ),
    TEST_TIMEOUT_MS,
  );
});
