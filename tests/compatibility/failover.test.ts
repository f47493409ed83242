// @module-tag long
/**
 * Third-party clients in their own processes, with three brokers and acks=all. One client writes and a group of two
 * reads, while the coordinator of the group is killed and restarted. The coordinator also leads a partition of the
 * topic.
 */
import { until } from '@seatlog/local-stack';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ThreeNodeCluster } from '../broker/three-node-cluster.ts';
import { GroupMemberProcess, writeToTopic } from './group-members.ts';
import { ScriptProcess } from './script-process.ts';
import type { WriterLine, WriterOptions } from './writer-script.ts';

const PARTITIONS = 3;
const REPLICAS = 3;
/** Number of records before the kill, while the broker is down, and after its restart. */
const RECORDS = 100;
const SESSION_TIMEOUT_MS = 6000;
/** Default of kafkajs. It looks for a new coordinator only after this number of failed attempts. */
const RETRIES = 5;
const OFFSETS_TOPIC = '__consumer_offsets';
const TEST_TIMEOUT_MS = 600_000;

let nodes: ThreeNodeCluster;

beforeAll(async () => {
  nodes = await ThreeNodeCluster.start({
    properties: {
      'group.min.session.timeout.ms': '1000',
      'group.initial.rebalance.delay.ms': '500',
      'offsets.topic.num.partitions': '1',
    },
  });
});

afterAll(async () => {
  await nodes?.[Symbol.asyncDispose]();
});

beforeEach(() => nodes.reportLogTails());

class WriterAndGroup {
  readonly acknowledged: string[] = [];
  readonly #members: readonly GroupMemberProcess[];
  readonly #writer: ScriptProcess;

  constructor(client: string, options: WriterOptions) {
    const { brokers, topic } = options;
    this.#writer = new ScriptProcess(`${client}-writer.ts`, options, (line) =>
      this.acknowledged.push((line as WriterLine).value),
    );
    this.#members = ['ada', 'bob'].map(
      (name) =>
        new GroupMemberProcess(name, `${client}-member.ts`, {
          brokers,
          topic,
          group: topic,
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          instanceId: null,
          retries: RETRIES,
        }),
    );
  }

  get read(): ReadonlySet<string> {
    return new Set(this.#members.flatMap(({ read }) => read));
  }

  /** Waits until `RECORDS` more records are acknowledged and everything acknowledged is read. */
  async waitForProgress(description: string): Promise<void> {
    const target = this.acknowledged.length + RECORDS;
    await this.#until(`${RECORDS} more records acknowledged ${description}`, () => this.acknowledged.length >= target);
    await this.waitUntilRead(description);
  }

  async waitUntilRead(description: string): Promise<void> {
    const acknowledged = new Set(this.acknowledged);
    await this.#until(`all acknowledged records read ${description}`, () => acknowledged.isSubsetOf(this.read));
  }

  async stopWriting(): Promise<number | null> {
    return await this.#writer.leave();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#members, this.#writer].map((process) => process.crash()));
  }

  async #until(description: string, condition: () => boolean): Promise<void> {
    const describeState = (): string => {
      const members = this.#members.map((member) => member.describe()).join('\n');
      return `${this.acknowledged.length} acknowledged, ${this.read.size} read\n${members}\n${this.#writer.errors}`;
    };
    await until(description, condition, { describeState });
  }
}

describe.each(['kafkajs', 'platformatic'])('a writer and a group with %s', { tags: 'long' }, (client) => {
  it('R16, F20: continue after a leader is killed and restarted, and lose no acknowledged record', {
    timeout: TEST_TIMEOUT_MS,
  }, async () => {
    const brokers = nodes.cluster.bootstrap;
    const topic = `${client}-failover`;
    await writeToTopic(brokers, topic, PARTITIONS, [], REPLICAS);
    await using clients = new WriterAndGroup(client, { brokers, topic, partitions: PARTITIONS });
    await clients.waitForProgress('before the kill');

    const leader = await nodes.waitForLeader(OFFSETS_TOPIC, 0);
    const { partitions } = await leader.state();
    const ledPartition = partitions.find((one) => one.topic === topic && one.leader === leader.nodeId);
    if (ledPartition === undefined) throw new Error('the coordinator leads no partition of the topic');
    await nodes.kill(leader);
    const next = await nodes.waitForLeader(topic, ledPartition.partition, ledPartition.leaderEpoch);
    expect(next.nodeId).not.toBe(leader.nodeId);
    await clients.waitForProgress('while a broker is down');

    await leader.process.restart();
    await nodes.waitUntilInSync(topic, ledPartition.partition);
    await clients.waitForProgress('after the restart');
    expect(await clients.stopWriting()).toBe(0);
    await clients.waitUntilRead('at the end');
  });
});
