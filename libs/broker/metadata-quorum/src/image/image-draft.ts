/**
 * Applies records to an image.
 *
 * `applyRecords` copies each map once, on its first change, so a batch of n records costs n plus the size of the changed
 * maps. The controller validated the records before it wrote them. A record that cannot be applied means that the log
 * and the image do not match, and throws `MetadataError` FOLD_MISMATCH.
 */
import { assertKnownLevel } from '../controller/features.ts';
import { MetadataError } from '../metadata-error.ts';
import type {
  AccessControlEntryRecord,
  BrokerRegistrationChangeRecord,
  ConfigRecord,
  MetadataRecord,
  PartitionChangeRecord,
  PartitionRecord,
  RegisterBrokerRecord,
  UserScramCredentialRecord,
} from '../records/metadata-record.ts';
import { LEADER_UNCHANGED, RECOVERY_STATE_UNCHANGED } from '../records/metadata-record.ts';
import type {
  BrokerRegistration,
  MetadataImage,
  ConfigMap,
  ControllerRegistration,
  PartitionImage,
  TopicImage,
} from './metadata-image.ts';
import { configKey, ResourceType, scramKey } from './metadata-image.ts';

export function applyRecord(image: MetadataImage, record: MetadataRecord): MetadataImage {
  return applyRecords(image, [record]);
}

/**
 * Returns the image after `records`. `lastOffset` and `lastEpoch` are those of the last record; by default they do not
 * change.
 */
export function applyRecords(
  image: MetadataImage,
  records: readonly MetadataRecord[],
  lastOffset: number = image.lastOffset,
  lastEpoch: number = image.lastEpoch,
): MetadataImage {
  const draft = new ImageDraft(image);
  for (const record of records) draft.apply(record);
  return draft.finish(lastOffset, lastEpoch);
}

class ImageDraft {
  readonly #base: MetadataImage;
  #brokers: Map<number, BrokerRegistration> | undefined;
  #controllers: Map<number, ControllerRegistration> | undefined;
  #topics: Map<string, TopicImage> | undefined;
  #topicNamesById: Map<string, string> | undefined;
  #configs: Map<string, ConfigMap> | undefined;
  #features: Map<string, number> | undefined;
  #acls: Map<string, AccessControlEntryRecord> | undefined;
  #scramCredentials: Map<string, UserScramCredentialRecord> | undefined;
  #nextProducerId: number;
  /** Partition arrays that this draft has copied and can modify, by topic name. */
  readonly #copiedPartitions = new Map<string, PartitionImage[]>();
  readonly #copiedConfigs = new Map<string, Map<string, string>>();

  constructor(base: MetadataImage) {
    this.#base = base;
    this.#nextProducerId = base.nextProducerId;
  }

  apply(record: MetadataRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        return void this.#brokersDraft().set(record.brokerId, registrationOf(record));
      case 'UnregisterBrokerRecord':
        this.#broker(record.brokerId, record.brokerEpoch, record.type);
        return void this.#brokersDraft().delete(record.brokerId);
      case 'FenceBrokerRecord':
        return this.#changeBroker(record.id, record.epoch, record.type, { fenced: true });
      case 'UnfenceBrokerRecord':
        return this.#changeBroker(record.id, record.epoch, record.type, { fenced: false });
      case 'BrokerRegistrationChangeRecord':
        return this.#changeBroker(record.brokerId, record.brokerEpoch, record.type, registrationChange(record));
      case 'RegisterControllerRecord':
        return void this.#controllersDraft().set(record.controllerId, {
          id: record.controllerId,
          incarnationId: record.incarnationId,
          endpoints: record.endPoints,
          features: record.features,
        });
      case 'TopicRecord':
        return this.#createTopic(record.name, record.topicId);
      case 'PartitionRecord':
        return this.#createPartition(record);
      case 'PartitionChangeRecord':
        return this.#changePartition(record);
      case 'RemoveTopicRecord':
        return this.#removeTopic(record.topicId);
      case 'ClearElrRecord':
        return this.#clearElr(record.topicName);
      case 'ConfigRecord':
        return this.#setConfig(record);
      case 'FeatureLevelRecord':
        return this.#setFeature(record.name, record.featureLevel);
      case 'ProducerIdsRecord':
        return this.#advanceProducerId(record.nextProducerId);
      case 'AccessControlEntryRecord':
        return void this.#aclsDraft().set(record.id, record);
      case 'RemoveAccessControlEntryRecord':
        return void this.#aclsDraft().delete(record.id);
      case 'UserScramCredentialRecord':
        return void this.#scramCredentialsDraft().set(scramKey(record), withOwnBytes(record));
      case 'RemoveUserScramCredentialRecord':
        return void this.#scramCredentialsDraft().delete(scramKey(record));
      case 'NoOpRecord':
      case 'BeginTransactionRecord':
      case 'EndTransactionRecord':
      case 'AbortTransactionRecord':
        return;
    }
  }

  finish(lastOffset: number, lastEpoch: number): MetadataImage {
    for (const [name, partitions] of this.#copiedPartitions) {
      const topics = this.#topicsDraft();
      const topic = topics.get(name);
      if (topic !== undefined) topics.set(name, { ...topic, partitions });
    }
    for (const [key, configs] of this.#copiedConfigs) {
      if (configs.size === 0) this.#configsDraft().delete(key);
      else this.#configsDraft().set(key, configs);
    }
    return {
      lastOffset,
      lastEpoch,
      brokers: this.#brokers ?? this.#base.brokers,
      controllers: this.#controllers ?? this.#base.controllers,
      topics: this.#topics ?? this.#base.topics,
      topicNamesById: this.#topicNamesById ?? this.#base.topicNamesById,
      configs: this.#configs ?? this.#base.configs,
      features: this.#features ?? this.#base.features,
      acls: this.#acls ?? this.#base.acls,
      scramCredentials: this.#scramCredentials ?? this.#base.scramCredentials,
      nextProducerId: this.#nextProducerId,
    };
  }

  #changeBroker(id: number, epoch: number, type: string, change: Partial<BrokerRegistration>): void {
    this.#brokersDraft().set(id, { ...this.#broker(id, epoch, type), ...change });
  }

  #broker(id: number, epoch: number, type: string): BrokerRegistration {
    const broker = (this.#brokers ?? this.#base.brokers).get(id);
    if (broker === undefined) throw mismatch(`${type} refers to broker ${id}, which is not registered`);
    if (broker.epoch !== epoch) {
      throw mismatch(
        `${type} has epoch ${epoch} for broker ${id}, but the broker is registered with epoch ${broker.epoch}`,
      );
    }
    return broker;
  }

  #createTopic(name: string, id: string): void {
    const topics = this.#topicsDraft();
    if (topics.has(name)) throw mismatch(`TopicRecord creates topic ${name}, which already exists`);
    topics.set(name, { name, id, partitions: [] });
    this.#topicNamesDraft().set(id, name);
    this.#copiedPartitions.set(name, []);
  }

  #removeTopic(id: string): void {
    const name = this.#topicName(id, 'RemoveTopicRecord');
    this.#topicsDraft().delete(name);
    this.#topicNamesDraft().delete(id);
    this.#copiedPartitions.delete(name);
    const key = configKey(ResourceType.TOPIC, name);
    this.#copiedConfigs.delete(key);
    if ((this.#configs ?? this.#base.configs).has(key)) this.#configsDraft().delete(key);
  }

  #createPartition(record: PartitionRecord): void {
    const partitions = this.#partitions(record.topicId, record.type);
    if (record.partitionId !== partitions.length) {
      throw mismatch(`PartitionRecord has index ${record.partitionId}, but the next partition is ${partitions.length}`);
    }
    partitions.push(partitionOf(record));
  }

  #changePartition(record: PartitionChangeRecord): void {
    const partitions = this.#partitions(record.topicId, record.type);
    const partition = partitions[record.partitionId];
    if (partition === undefined) {
      throw mismatch(
        `PartitionChangeRecord refers to partition ${record.partitionId} of topic id ${record.topicId}, which does not exist`,
      );
    }
    partitions[record.partitionId] = changedPartition(partition, record);
  }

  #clearElr(topicName: string): void {
    const names = topicName === '' ? [...(this.#topics ?? this.#base.topics).keys()] : [topicName];
    for (const name of names) {
      const topic = (this.#topics ?? this.#base.topics).get(name);
      if (topic === undefined) throw mismatch(`ClearElrRecord refers to topic ${name}, which does not exist`);
      const current = this.#copiedPartitions.get(name) ?? topic.partitions;
      if (current.every((partition) => partition.elr.length === 0 && partition.lastKnownElr.length === 0)) continue;
      const partitions = this.#partitions(topic.id, 'ClearElrRecord');
      for (const [index, partition] of partitions.entries()) {
        partitions[index] = { ...partition, elr: [], lastKnownElr: [] };
      }
    }
  }

  #setConfig(record: ConfigRecord): void {
    const key = configKey(record.resourceType, record.resourceName);
    const configs = this.#copiedConfigs.getOrInsertComputed(
      key,
      () => new Map((this.#configs ?? this.#base.configs).get(key)),
    );
    if (record.value === null) configs.delete(record.name);
    else configs.set(record.name, record.value);
  }

  #setFeature(name: string, level: number): void {
    assertKnownLevel(name, level);
    this.#features ??= new Map(this.#base.features);
    if (level === 0) this.#features.delete(name);
    else this.#features.set(name, level);
  }

  #advanceProducerId(next: number): void {
    if (next <= this.#nextProducerId) {
      throw mismatch(`ProducerIdsRecord decreases the next producer id from ${this.#nextProducerId} to ${next}`);
    }
    this.#nextProducerId = next;
  }

  #topicName(id: string, type: string): string {
    const name = (this.#topicNamesById ?? this.#base.topicNamesById).get(id);
    if (name === undefined) throw mismatch(`${type} refers to topic id ${id}, which does not exist`);
    return name;
  }

  #partitions(topicId: string, type: string): PartitionImage[] {
    const name = this.#topicName(topicId, type);
    return this.#copiedPartitions.getOrInsertComputed(name, () => [
      ...((this.#topics ?? this.#base.topics).get(name)?.partitions ?? []),
    ]);
  }

  #aclsDraft(): Map<string, AccessControlEntryRecord> {
    return (this.#acls ??= new Map(this.#base.acls));
  }

  #scramCredentialsDraft(): Map<string, UserScramCredentialRecord> {
    return (this.#scramCredentials ??= new Map(this.#base.scramCredentials));
  }

  #brokersDraft(): Map<number, BrokerRegistration> {
    return (this.#brokers ??= new Map(this.#base.brokers));
  }

  #controllersDraft(): Map<number, ControllerRegistration> {
    return (this.#controllers ??= new Map(this.#base.controllers));
  }

  #topicsDraft(): Map<string, TopicImage> {
    return (this.#topics ??= new Map(this.#base.topics));
  }

  #topicNamesDraft(): Map<string, string> {
    return (this.#topicNamesById ??= new Map(this.#base.topicNamesById));
  }

  #configsDraft(): Map<string, ConfigMap> {
    return (this.#configs ??= new Map(this.#base.configs));
  }
}

function registrationOf(record: RegisterBrokerRecord): BrokerRegistration {
  return {
    id: record.brokerId,
    epoch: record.brokerEpoch,
    incarnationId: record.incarnationId,
    endpoints: record.endPoints,
    features: record.features,
    rack: record.rack,
    fenced: record.fenced,
    inControlledShutdown: record.inControlledShutdown,
    logDirs: record.logDirs,
  };
}

function registrationChange(record: BrokerRegistrationChangeRecord): Partial<BrokerRegistration> {
  return {
    ...(record.fenced === 0 ? {} : { fenced: record.fenced === 1 }),
    ...(record.inControlledShutdown === 1 ? { inControlledShutdown: true } : {}),
    ...(record.logDirs.length === 0 ? {} : { logDirs: record.logDirs }),
  };
}

function partitionOf(record: PartitionRecord): PartitionImage {
  return {
    index: record.partitionId,
    replicas: record.replicas,
    directories: record.directories,
    isr: record.isr,
    removingReplicas: record.removingReplicas,
    addingReplicas: record.addingReplicas,
    elr: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    leader: record.leader,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    leaderRecoveryState: record.leaderRecoveryState,
  };
}

/**
 * Every change increments the partition epoch. A record that names a leader also increments the leader epoch, even if
 * the leader is the same or none.
 */
function changedPartition(partition: PartitionImage, record: PartitionChangeRecord): PartitionImage {
  const hasLeader = record.leader !== LEADER_UNCHANGED;
  return {
    index: partition.index,
    replicas: record.replicas ?? partition.replicas,
    directories: record.directories ?? partition.directories,
    isr: record.isr ?? partition.isr,
    removingReplicas: record.removingReplicas ?? partition.removingReplicas,
    addingReplicas: record.addingReplicas ?? partition.addingReplicas,
    elr: record.eligibleLeaderReplicas ?? partition.elr,
    lastKnownElr: record.lastKnownElr ?? partition.lastKnownElr,
    leader: hasLeader ? record.leader : partition.leader,
    leaderEpoch: partition.leaderEpoch + (hasLeader ? 1 : 0),
    partitionEpoch: partition.partitionEpoch + 1,
    leaderRecoveryState:
      record.leaderRecoveryState === RECOVERY_STATE_UNCHANGED
        ? partition.leaderRecoveryState
        : record.leaderRecoveryState,
  };
}

/** Decoded bytes are views of a buffer that the log reuses. */
function withOwnBytes(record: UserScramCredentialRecord): UserScramCredentialRecord {
  const { salt, storedKey, serverKey } = record;
  return {
    ...record,
    salt: Uint8Array.from(salt),
    storedKey: Uint8Array.from(storedKey),
    serverKey: Uint8Array.from(serverKey),
  };
}

function mismatch(message: string): MetadataError {
  return new MetadataError('FOLD_MISMATCH', message);
}
