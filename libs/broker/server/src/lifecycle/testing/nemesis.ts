/** Injects the faults of a profile, however many others there are. Each fault ends by itself after a random time. */
import { apis } from '@seatlog/kafka-protocol';
import { ResourceType } from '@seatlog/metadata-quorum';
import type { SeededRandom } from '@seatlog/runtime/testing';
import type { MemoryCluster } from '../../testing/memory-cluster.ts';
import type { ClusterChecker } from './cluster-checker.ts';
import { Corruption } from './corruption.ts';
import type { FaultyClocks } from './faulty-clocks.ts';
import { Machine } from './machine.ts';
import { type Fault, PARTITIONS, pick, type Profile, TOPIC, TRIMMED_PARTITION } from './profile.ts';

const TIMEOUT_MS = 1000;
const MAX_STALL_MS = 1000;
const MAX_LEADERSHIP_MS = 400;
const MAX_RESET_INTERVAL_MS = 700;
/** A machine that is away for longer may be found to be unreachable. */
const KEEP_ALIVE_TIMEOUT_MS = 1000;

export class Nemesis {
  readonly corruption: Corruption;
  readonly #clocks: FaultyClocks;
  readonly #cluster: MemoryCluster;
  readonly #checker: ClusterChecker;
  readonly #profile: Profile;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;
  readonly #machines: readonly Machine[];
  /** Faults and requests of the operator that have not ended. */
  #pending = 0;

  constructor(
    cluster: MemoryCluster,
    checker: ClusterChecker,
    clocks: FaultyClocks,
    profile: Profile,
    random: SeededRandom,
    trace: (line: string) => void,
  ) {
    this.#cluster = cluster;
    this.#checker = checker;
    this.#clocks = clocks;
    this.corruption = new Corruption(checker, random);
    this.#profile = profile;
    this.#random = random;
    this.#trace = trace;
    this.#machines = cluster.nodes.map((node) => new Machine(node, cluster, checker, random, trace));
  }

  get hasEnded(): boolean {
    return this.#pending === 0 && this.#machines.every(({ isHealthy }) => isHealthy);
  }

  inject(): void {
    const random = this.#random;
    const fault = pick(random, this.#profile.faults);
    const victim = this.#chooseVictim();
    const durationMs = random.below(random.oneIn(4) ? 200 : this.#profile.maxFaultMs);
    this.#trace(`FAULT ${fault} at ${victim.node.id} for ${durationMs} ms`);
    this.#actions(victim, durationMs)[fault]();
  }

  crash(id: number, downMs: number): void {
    for (const machine of this.#machines) if (machine.node.id === id) this.#kill(machine, 'process', downMs);
  }

  isolate(id: number, durationMs: number): void {
    const { cuts, nodes } = this.#cluster;
    this.#checker.networkFaults.add('cut');
    cuts.isolate(
      id,
      nodes.map((node) => node.id),
    );
    this.#repairAfter(durationMs, () => cuts.heal());
  }

  /** Together with another fault, that can look exactly like a crash. */
  restartProxies(ids: readonly number[], durationMs: number): void {
    const { cuts } = this.#cluster;
    this.#checker.networkFaults.add('reset').add('cut');
    for (const id of ids) cuts.refusing.add(id);
    cuts.reset((_from, to) => ids.includes(to));
    this.#repairAfter(durationMs, () => cuts.refusing.clear());
  }

  /** Prefers the nodes whose failure changes most: leaders, the controller, and those that start or stop. */
  #chooseVictim(): Machine {
    const leaders = [...this.#checker.partitions.values()].map(({ image }) => image.leader);
    const preferred = this.#machines.filter(
      ({ node, state }) =>
        leaders.includes(node.id) ||
        (node.running?.quorum.term ?? null) !== null ||
        state === 'starting' ||
        state === 'stopping',
    );
    return pick(this.#random, preferred.length > 0 && this.#random.oneIn(2) ? preferred : this.#machines);
  }

  #actions(victim: Machine, durationMs: number): Record<Fault, () => void> {
    const cluster = this.#cluster;
    const { id, files } = victim.node;
    const others = this.#machines.filter((machine) => machine !== victim).map(({ node }) => node.id);
    const { brokers, voters } = this.#profile;
    const broker = brokers.includes(id) ? id : pick(this.#random, brokers);
    return {
      kill: () => this.#kill(victim, 'process', durationMs),
      'power-cut': () => {
        victim.stallsSyncs = true;
        this.#repairAfter(this.#random.oneIn(2) ? 0 : this.#random.below(MAX_STALL_MS), () => {
          victim.stallsSyncs = false;
          this.#kill(victim, 'power', durationMs);
        });
      },
      'power-cut-all': () => {
        for (const machine of this.#machines) this.#kill(machine, 'power', this.#random.below(durationMs));
      },
      wipe: () => {
        // With an empty disk, a voter would forget its votes.
        if (!voters.includes(id) && victim.state !== 'down') victim.wipe(durationMs);
      },
      'crash-all-and-wipe': () => this.#crashAllAndWipe(durationMs),
      stop: () => {
        if (victim.isHealthy) void victim.stop(durationMs);
      },
      pause: () => {
        if (!victim.isHealthy) return;
        cluster.pause(id);
        const { process } = victim.node;
        this.#repairAfter(durationMs, () => process?.resume());
      },
      cut: () => this.#cut(id, [pick(this.#random, others)], durationMs),
      isolate: () => this.#cut(id, others, durationMs),
      reset: () => this.#reset(id, durationMs),
      'lose-machine': () => {
        // The others see no connection close until the machine is back.
        this.isolate(id, KEEP_ALIVE_TIMEOUT_MS + durationMs);
        this.#kill(victim, 'power', KEEP_ALIVE_TIMEOUT_MS + durationMs);
      },
      'restart-proxy': () => this.restartProxies([id], durationMs),
      'slow-disk': () => {
        victim.slowness = 2 + this.#random.below(20);
        this.#repairAfter(durationMs, () => (victim.slowness = 1));
      },
      'full-disk': () => {
        victim.hasHadDiskFault = true;
        files.capacityBytes = 0;
        this.#repairAfter(durationMs, () => (files.capacityBytes = Infinity));
      },
      'disk-error': () => this.#failDisk(victim, durationMs),
      corrupt: () => this.corruption.inject(victim),
      'clock-jump': () => this.#clocks.jump(id),
      reassign: () => {
        const replicas = this.#random.shuffled(brokers).slice(0, 2 + this.#random.below(2));
        this.#request(this.#reassign(broker, [{ partitionIndex: pick(this.#random, PARTITIONS), replicas }]));
      },
      'move-leaders': () => this.#request(this.#moveLeaders(broker)),
      'change-min-isr': () => this.#changeMinIsr(broker),
      'delete-records': () => this.#deleteRecords(),
    };
  }

  #kill(machine: Machine, type: 'process' | 'power', downMs: number): void {
    if (machine.state === 'down') return;
    if (type === 'power' && !this.#profile.syncs) this.#checker.lossyBrokers.add(machine.node.id);
    machine.kill(type, downMs);
  }

  /**
   * All nodes crash, and return in any order, one or two of them with an empty disk. At most one of these is a voter, and
   * it waits until the others have a leader, as the manual says.
   */
  #crashAllAndWipe(durationMs: number): void {
    const random = this.#random;
    const { brokers, voters } = this.#profile;
    const isVoter = ({ node }: Machine): boolean => voters.includes(node.id);
    const mayWipeVoter = voters.length > 1 && this.#machines.filter(isVoter).every(({ state }) => state === 'up');
    const running = random.shuffled(this.#machines.filter(({ state }) => state !== 'down'));
    const voter = mayWipeVoter ? running.find(isVoter) : undefined;
    const wiped = running
      .filter((machine) => brokers.includes(machine.node.id) && (machine === voter || !isVoter(machine)))
      .slice(0, random.oneIn(4) ? 2 : 1);
    const type = random.oneIn(2) ? 'power' : 'process';
    const hasController = (): boolean => this.#cluster.running.some(({ id }) => this.#cluster.quorum(id).term !== null);
    for (const machine of running) {
      const downMs = random.below(durationMs);
      if (wiped.includes(machine)) machine.wipe(downMs, machine === voter ? hasController : undefined);
      else this.#kill(machine, type, downMs);
    }
  }

  #cut(id: number, others: readonly number[], durationMs: number): void {
    const { cuts } = this.#cluster;
    this.#checker.networkFaults.add('cut');
    for (const other of others) {
      if (!this.#random.oneIn(4)) cuts.cut(id, other);
      if (!this.#random.oneIn(4)) cuts.cut(other, id);
    }
    this.#repairAfter(durationMs, () => cuts.heal());
  }

  /** Resets all connections of a living node again and again. */
  #reset(id: number, durationMs: number): void {
    this.#checker.networkFaults.add('reset');
    this.#cluster.cuts.reset((from, to) => from === id || to === id);
    const pauseMs = 1 + this.#random.below(MAX_RESET_INTERVAL_MS);
    if (pauseMs < durationMs) this.#repairAfter(pauseMs, () => this.#reset(id, durationMs - pauseMs));
  }

  /** Fails the next write or sync. */
  #failDisk(machine: Machine, durationMs: number): void {
    const failing = pick(this.#random, ['write', 'sync']);
    machine.hasHadDiskFault = true;
    machine.fault = ({ name, path }) => {
      if (name !== failing) return undefined;
      this.#trace(`FAULT a ${name} of ${path} fails at ${machine.node.id}`);
      machine.fault = () => undefined;
      this.#repairAfter(durationMs, () => (machine.needsRestart = true));
      return { code: 'EIO' };
    };
    this.#repairAfter(durationMs, () => (machine.fault = () => undefined));
  }

  #reassign(broker: number, partitions: readonly { partitionIndex: number; replicas: readonly number[] }[]) {
    const topics = [{ name: TOPIC, partitions }];
    return this.#cluster.send(broker, apis.alterPartitionReassignments, 0, { topics, timeoutMs: TIMEOUT_MS });
  }

  /** Elects several leaders in a row. If the brokers are cut off from each other, each keeps records that no other has. */
  async #moveLeaders(broker: number): Promise<void> {
    const { brokers } = this.#profile;
    const { clock } = this.#cluster;
    const moves = 1 + this.#random.below(5);
    if (this.#random.oneIn(2)) for (const id of brokers) this.#cut(id, brokers, moves * MAX_LEADERSHIP_MS);
    for (let count = 0; count < moves; count += 1) {
      const partitions = (this.#checker.image.topics.get(TOPIC)?.partitions ?? []).map(
        ({ index, replicas, leader }) => ({
          partitionIndex: index,
          replicas: this.#random
            .shuffled(replicas)
            .sort((one, other) => Number(one === leader) - Number(other === leader)),
        }),
      );
      await this.#reassign(broker, partitions);
      await this.#cluster.send(broker, apis.electLeaders, 2, {
        electionType: 0,
        topicPartitions: null,
        timeoutMs: TIMEOUT_MS,
      });
      await new Promise<void>((resolve) => void clock.schedule(this.#random.below(MAX_LEADERSHIP_MS), resolve));
    }
  }

  #changeMinIsr(broker: number): void {
    const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: String(1 + this.#random.below(3)) }];
    const resources = [{ resourceType: ResourceType.TOPIC, resourceName: TOPIC, configs }];
    this.#request(this.#cluster.send(broker, apis.incrementalAlterConfigs, 1, { resources, validateOnly: false }));
  }

  /** The new start of the log may be inside a batch. */
  #deleteRecords(): void {
    const checker = this.#checker.partitions.get(`${TOPIC}-${TRIMMED_PARTITION}`);
    const leader = checker && this.#checker.replica(checker.image.leader, TOPIC, TRIMMED_PARTITION);
    if (checker === undefined || leader === undefined) return;
    const offset = Math.max(0, leader.highWatermark - this.#random.below(this.#random.oneIn(2) ? 2 : 10));
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: TRIMMED_PARTITION, offset }] }];
    this.#request(this.#cluster.send(checker.image.leader, apis.deleteRecords, 2, { topics, timeoutMs: TIMEOUT_MS }));
  }

  #request(response: Promise<unknown>): void {
    this.#pending += 1;
    void response
      .catch((error: unknown) => this.#trace(`the operator gets ${String(error)}`))
      .then(() => (this.#pending -= 1));
  }

  #repairAfter(durationMs: number, repair: () => unknown): void {
    this.#pending += 1;
    this.#cluster.clock.schedule(durationMs, () => {
      this.#pending -= 1;
      repair();
    });
  }
}
