import { visitRecords } from '@seatlog/kafka-protocol';
import { TRANSACTION_VERSION_FEATURE } from '@seatlog/metadata-quorum';
import {
  replayTransactionRecord,
  TransactionCoordinatorShard,
  type TransactionEffect,
  type TransactionEvent,
  type TransactionMetadata,
  type TransactionRequest,
  type TransactionResponse,
} from '@seatlog/transaction-coordinator';
import { CoordinatedPartition, type ShardBuilder } from '../coordination/coordinated-partition.ts';
import type { CoordinatorOptions } from '../coordination/coordinator-runtime.ts';
import type { ProducerIdManager } from '../metadata/producer-id-manager.ts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { MarkerSender } from './marker-sender.ts';

export interface TransactionPartitionServices extends CoordinatorOptions {
  readonly producerIds: ProducerIdManager;
  readonly markerSender: MarkerSender;
}

/** Coordinates the transactional ids of one `__transaction_state` partition. The leader epoch is the coordinator epoch. */
export class TransactionPartition extends CoordinatedPartition<
  TransactionCoordinatorShard,
  TransactionEvent,
  TransactionEffect
> {
  readonly #services: TransactionPartitionServices;
  readonly #waiting = new Map<number, (response: TransactionResponse) => void>();
  #nextToken = 1;

  constructor(partition: ReadablePartition, leaderEpoch: number, services: TransactionPartitionServices) {
    super(partition, leaderEpoch, services);
    this.#services = services;
  }

  /** Requires that the partition is loaded. */
  handleRequest(request: TransactionRequest, respond: (response: TransactionResponse) => void): void {
    const token = this.#nextToken++;
    this.#waiting.set(token, respond);
    this.handleEvent({ type: 'request', token, request });
  }

  protected shardBuilder(): ShardBuilder<TransactionCoordinatorShard> {
    const { config, metadata, producerIds } = this.#services;
    const loaded = new Map<string, TransactionMetadata>();
    const generateId = producerIds.tryGenerateProducerId.bind(producerIds);
    return {
      bufferBytes: config.values['transaction.state.log.load.buffer.size'],
      replay: (batch) => visitRecords(batch, (record) => replayTransactionRecord(loaded, record.key(), record.value())),
      build: () => {
        if (loaded.size > 0)
          this.log.info(`Loaded ${loaded.size} transactional ids`, { leaderEpoch: this.leaderEpoch });
        const settings = {
          maxTimeoutMs: config.values['transaction.max.timeout.ms'],
          idExpirationMs: config.values['transactional.id.expiration.ms'],
          get featureLevel(): number {
            return metadata.image.features.get(TRANSACTION_VERSION_FEATURE) ?? 0;
          },
        };
        return new TransactionCoordinatorShard(settings, loaded.values(), generateId);
      },
    };
  }

  protected execute(effect: TransactionEffect): void {
    switch (effect.type) {
      case 'respond':
        this.#waiting.get(effect.token)?.(effect.response);
        this.#waiting.delete(effect.token);
        return;
      case 'arm-timer':
      case 'cancel-timer': {
        const { timer } = effect;
        const key = `${timer.type} ${timer.transactionalId}`;
        if (effect.type === 'cancel-timer') this.cancelTimer(key);
        else this.armTimer(key, effect.delayMs, { type: 'timer-fired', timer });
        return;
      }
      case 'append': {
        const { record, transactionalId } = effect;
        this.append([record], {}, (errorCode) => ({ type: 'appended', transactionalId, errorCode }));
        return;
      }
      case 'write-markers':
        this.#services.markerSender.send({
          ...effect.markers,
          coordinatorEpoch: this.leaderEpoch,
          isActive: () => this.isActive,
          done: () => this.handleEvent({ type: 'markers-written', transactionalId: effect.markers.transactionalId }),
        });
        return;
      case 'log':
        this.log.info(effect.message, { transactionalId: effect.transactionalId });
    }
  }
}
