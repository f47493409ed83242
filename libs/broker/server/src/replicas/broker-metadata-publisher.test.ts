import type { LogDirectory } from '@seatlog/commit-log';
import { type MetadataImage } from '@seatlog/metadata-quorum';
import { ManualClock, ManualTurns, MemoryFileSystem, MemoryNetwork, SeededRandom } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { openNodeDirectory } from '../lifecycle/node-directory.ts';
import { loadConfig } from '../config/load.ts';
import { silentLogger } from '../logger.ts';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { createMetrics } from '../metrics.ts';
import { BrokerMetadataPublisher } from './broker-metadata-publisher.ts';
import { ReplicaManager } from './replica-manager.ts';

const { config } = loadConfig({ overrides: new Map([['log.dir', '/logs']]) });
const random = new SeededRandom(1);
const NODE = 1;

class Process {
  readonly turns = new ManualTurns();
  readonly clock = new ManualClock();
  readonly directory: LogDirectory;
  readonly application: BrokerMetadataPublisher;
  readonly replicas: ReplicaManager;

  constructor(fileSystem: MemoryFileSystem) {
    const { clock, turns } = this;
    const ports = { fileSystem, clock, timers: clock, turns, random, network: new MemoryNetwork(turns) };
    const replicas = new ReplicaManager({ ...ports, config, log: silentLogger, metrics: createMetrics() });
    this.replicas = replicas;
    this.directory = openNodeDirectory(config, ports, replicas, silentLogger);
    this.application = new BrokerMetadataPublisher({
      ...ports,
      nodeId: NODE,
      directory: this.directory,
      replicas,
      config,
      log: silentLogger,
    });
  }

  /** Loads the logs for this image. `meanwhile` runs between two turns of the event loop. */
  async load(image: MetadataImage, meanwhile: () => void = () => {}): Promise<void> {
    const loaded = this.application.load(image);
    meanwhile();
    this.turns.endAll();
    await loaded;
  }

  get topicIds(): readonly (string | null)[] {
    return [...this.directory.partitions()].map(({ topicId }) => topicId);
  }
}

it('applies changes from the time of loading: deleted topics, and new topics with the same names', async () => {
  const files = new MemoryFileSystem();
  const controller = new MemoryBroker();
  const [kept, , again] = ['kept', 'gone', 'again'].map((name) =>
    controller.createTopic(name, { partitions: 2, replicas: 1 }),
  );
  const first = new Process(files);
  await first.load(controller.metadata.image);
  first.application.apply(controller.metadata.image);
  expect(first.topicIds).toHaveLength(6);
  files.crash({ type: 'process' });

  const second = new Process(files);
  expect(second.application.progress).toBe(null);
  let other = '';
  await second.load(controller.metadata.image, () => {
    expect(second.application.progress).toEqual({ partitions: 6, loaded: 0 });
    controller.deleteTopic('gone');
    controller.deleteTopic('again');
    other = controller.createTopic('again', { partitions: 2, replicas: 1 });
  });
  expect(second.application.progress).toBe(null);
  expect(second.directory.get('gone', 0)).toBeDefined();
  second.application.apply(controller.metadata.image);
  expect([second.topicIds.length, new Set(second.topicIds)]).toEqual([4, new Set([kept, other])]);
  expect(second.directory.get('gone', 0)).toBeUndefined();
  expect(other).not.toBe(again);
});

it('creates and deletes the logs of a large topic over several turns of the event loop', async () => {
  const files = new MemoryFileSystem();
  const controller = new MemoryBroker();
  const broker = new Process(files);
  await broker.load(controller.metadata.image);
  files.fault = () => {
    broker.clock.advance(1);
    return undefined;
  };
  const existing = (): number => broker.topicIds.length;
  const deleted = controller.createTopic('seats', { partitions: 100, replicas: 1 });
  broker.application.apply(controller.metadata.image);
  expect(existing()).toBe(16);
  expect(new Set(broker.topicIds)).toEqual(new Set([deleted]));

  controller.deleteTopic('seats');
  const recreated = controller.createTopic('seats', { partitions: 50, replicas: 1 });
  broker.application.apply(controller.metadata.image);
  broker.turns.endAll();
  expect([existing(), new Set(broker.topicIds)]).toEqual([50, new Set([recreated])]);

  controller.deleteTopic('seats');
  broker.application.apply(controller.metadata.image);
  expect(existing()).toBe(34);
  broker.turns.endAll();
  expect(existing()).toBe(0);
});

it('leaves the replicas of a broker that shuts down stopped, when their partition changes', async () => {
  const controller = new MemoryBroker();
  controller.createTopic('seats', { partitions: 1, replicas: 1 });
  const broker = new Process(new MemoryFileSystem());
  const { image } = controller.metadata;
  await broker.load(image);
  broker.application.apply(image);
  broker.replicas.stop();
  broker.application.stop();

  const topic = image.topics.get('seats')!;
  const partitions = topic.partitions.map((partition) => ({ ...partition, leaderEpoch: 5, partitionEpoch: 5 }));
  broker.application.apply({ ...image, topics: new Map([['seats', { ...topic, partitions }]]) });
  expect(broker.replicas.partition('seats', 0)?.describeReplication().role).toBe('idle');
});
