/**
 * The simulation of the consumer protocol (`npm run simulate -- --groups`): whole brokers and real consumers in virtual
 * time, under faults from a seed. No partition may ever have two owners. After the faults, the group must be stable,
 * and each subscribed partition must have an owner. See CONTRIBUTING.md#search-for-rare-faults.
 */
import { GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import { SeededRandom } from '@seatlog/runtime/testing';
import { spawnClient } from '../../transactions/testing/client-process.ts';
import { COMPACTED, type SeedOptions, type SeedResult, SeedRun } from '../../transactions/testing/seed-run.ts';
import { TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import { SimulatedMember } from './simulated-member.ts';

/** Longer than any fault, because a live member whose session expires does not know that it has lost its partitions. */
const SESSION = { 'group.consumer.session.timeout.ms': '10000' };
const BROKER_FAULTS = 3;
const MAX_MEMBERS = 4;
const PARTITIONS_PER_TOPIC = 2;

export async function simulate(options: SeedOptions): Promise<SeedResult> {
  const random = new SeededRandom(options.seed);
  await using cluster = await TransactionCluster.create(options.seed, random.oneIn(2) ? COMPACTED : {}, SESSION);
  const run = new SeedRun(options, cluster, random);
  const group = new ChangingGroup(cluster, random, run.trace);
  const result = await run.underFaults(group, async (nemesis) => {
    for (let round = 0; round < BROKER_FAULTS; round += 1) {
      await group.change();
      await nemesis.disturbBroker(() => group.change());
    }
    nemesis.isActive = false;
    await cluster.until(() => group.isSettled, 'all partitions are assigned');
  });
  return { ...result, acknowledged: group.callbacks };
}

class ChangingGroup {
  violation: Error | null = null;
  callbacks = 0;
  readonly #cluster: TransactionCluster;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;
  readonly #all: SimulatedMember[] = [];
  /** Members that are neither closing nor killed, with their topics. */
  readonly #active = new Map<SimulatedMember, readonly string[]>();

  constructor(cluster: TransactionCluster, random: SeededRandom, trace: (line: string) => void) {
    this.#cluster = cluster;
    this.#random = random;
    this.#trace = trace;
  }

  get errors(): readonly unknown[] {
    return [this.violation, ...this.#all.map(({ error }) => error)].filter((error) => error !== null);
  }

  get isSettled(): boolean {
    const coordinator = this.#cluster.services(this.#cluster.leaderOf(GROUP_OFFSETS_TOPIC));
    const group = coordinator?.groups.describeConsumerGroup('workers').group;
    const topics = new Set([...this.#active.values()].flat());
    const owned = [...this.#active.keys()].flatMap((member) => [...member.owned]);
    return (
      group?.groupState === 'Stable' &&
      group.members.length === this.#active.size &&
      owned.length === topics.size * PARTITIONS_PER_TOPIC
    );
  }

  async change(): Promise<void> {
    for (let count = 0; count < 2; count += 1) {
      const [member] = this.#random.shuffled([...this.#active.keys()]);
      if (member === undefined || this.#active.size <= 1 + this.#random.below(MAX_MEMBERS - 1)) this.#start();
      else this.#end(member);
      await this.#cluster.advance(this.#random.below(1200));
    }
  }

  #start(): void {
    const random = this.#random;
    const name = `member-${this.#all.length + 1}`;
    const topics = random.oneIn(4) ? ['in'] : ['in', 'out'];
    const remoteAssignor = random.oneIn(3) ? 'range' : 'uniform';
    this.#trace(`${name} subscribes to ${topics.join()} with ${remoteAssignor}`);
    const member = new SimulatedMember(spawnClient(this.#cluster, random, name), { topics, remoteAssignor });
    member.callbackMs = random.below(800);
    member.onEvent = (event) => {
      this.#trace(`${name} ${event}`);
      this.callbacks += 1;
      const owned = this.#all.flatMap((each) => [...each.owned]);
      if (new Set(owned).size < owned.length)
        this.violation ??= new Error(`no partition has two owners: ${name} ${event}`);
    };
    this.#all.push(member);
    this.#active.set(member, topics);
  }

  #end(member: SimulatedMember): void {
    this.#active.delete(member);
    const isKilled = this.#random.oneIn(6);
    this.#trace(`${member.process.name} ${isKilled ? 'is killed' : 'closes'}`);
    if (!isKilled) return void member.consumer.close();
    member.process.kill();
    member.owned.clear();
    // A response that is in flight can still start a callback.
    member.onEvent = () => member.owned.clear();
  }
}
