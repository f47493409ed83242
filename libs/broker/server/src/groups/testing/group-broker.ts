import { GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import { ManualTurns, MemoryNetwork } from '@seatlog/runtime/testing';
import { createLogger } from '../../logger.ts';
import { MemoryBroker } from '../../metadata/testing/memory-broker.ts';
import { GroupCoordinator } from '../group-coordinator.ts';
import { MemberWatches } from '../member-watches.ts';
import { MemoryReplicas } from './memory-replicas.ts';

const ONE_REPLICA = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '5',
};

const NO_OTHER_NODES = { areAllDisconnected: false, reachMajority: () => () => {} };

export interface LogLine {
  readonly level: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

export class GroupBroker extends MemoryBroker {
  readonly replicas = new MemoryReplicas(this.services.config);
  readonly turns = new ManualTurns();
  readonly lines: LogLine[] = [];
  groups: GroupCoordinator;

  constructor(overrides: Readonly<Record<string, string>> = {}) {
    super({ ...ONE_REPLICA, ...overrides });
    // Replicas, then listeners, then the response, in the same order as on a real broker.
    this.metadata.subscribe((image) => this.replicas.apply(image));
    this.groups = this.#start();
  }

  /** Restarts the process; the partitions remain. */
  restart(): void {
    this.groups.stop();
    this.groups = this.#start();
  }

  endTurns(): void {
    this.turns.endAll();
  }

  override createTopic(name: string): string {
    const id = super.createTopic(name, { partitions: 3, replicas: 1 });
    this.endTurns();
    return id;
  }

  /** Creates `__consumer_offsets`. */
  createOffsetsTopic(): void {
    this.groups.findCoordinator('any', 'PLAINTEXT', () => {});
    this.endTurns();
  }

  offsetsPartition(index: number) {
    return this.replicas.memory(GROUP_OFFSETS_TOPIC, index);
  }

  #start(): GroupCoordinator {
    const log = createLogger(this.clock, 'debug', (line) => this.lines.push(JSON.parse(line) as LogLine));
    const { config, autoTopicCreationManager } = this.services;
    const { clock, turns, replicas, metadata } = this;
    const options = {
      config,
      clock,
      timers: clock,
      turns,
      log,
      replicas,
      metadata,
      autoTopicCreationManager,
    };
    const groups = new GroupCoordinator(options);
    const memberWatches = new MemberWatches({
      ...options,
      network: new MemoryNetwork(turns),
      groups,
      otherNodes: NO_OTHER_NODES,
    });
    Object.assign(this.services, { ...options, groups, memberWatches });
    groups.start();
    return groups;
  }
}
