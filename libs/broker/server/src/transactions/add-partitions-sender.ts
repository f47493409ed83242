import { apis, ErrorCode, type RequestOf, type ResponseOf } from '@seatlog/kafka-protocol';
import { TRANSACTION_STATE_TOPIC } from '@seatlog/metadata-quorum';
import { withPartitions } from '@seatlog/transaction-coordinator';
import { partitionOfKey } from '../coordination/coordinator-topic.ts';
import { BrokerBatcher, type InterBrokerOptions } from './broker-batcher.ts';

export type BatchedAddRequest = Pick<RequestOf<typeof apis.addPartitionsToTxn>, 'transactions'>;
export type BatchedAddResponse = Pick<ResponseOf<typeof apis.addPartitionsToTxn>, 'errorCode' | 'resultsByTransaction'>;

export interface PartitionToAdd {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly verifyOnly: boolean;
  readonly topic: string;
  readonly partition: number;
}

interface PendingPartition extends PartitionToAdd {
  readonly done: (errorCode: number) => void;
}

/** Sends a partition leader's AddPartitionsToTxn requests to the coordinators (X11). */
export class AddPartitionsSender {
  readonly #options: InterBrokerOptions;
  readonly #batcher: BrokerBatcher<PendingPartition, BatchedAddRequest, BatchedAddResponse>;

  constructor(
    options: InterBrokerOptions,
    serve: (request: BatchedAddRequest, respond: (response: BatchedAddResponse) => void) => void,
  ) {
    this.#options = options;
    this.#batcher = new BrokerBatcher<PendingPartition, BatchedAddRequest, BatchedAddResponse>(options, {
      api: apis.addPartitionsToTxn,
      serve,
      prepare,
    });
  }

  /** Retries for a short time while the previous transaction is being completed (X16). */
  send(partition: PartitionToAdd, done: (errorCode: number) => void): void {
    const { clock, timers, metadata, config } = this.#options;
    const deadline = clock.monotonic() + config.values['add.partitions.to.txn.retry.backoff.max.ms'];
    const onResult = (errorCode: number): void => {
      if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS || clock.monotonic() >= deadline) done(errorCode);
      else timers.schedule(config.values['add.partitions.to.txn.retry.backoff.ms'], attempt);
    };
    const attempt = (): void => {
      const coordinator = partitionOfKey(metadata.image, TRANSACTION_STATE_TOPIC, partition.transactionalId)?.leader;
      this.#batcher.add(coordinator ?? -1, { ...partition, done: onResult });
    };
    attempt();
  }

  close(): void {
    this.#batcher.close();
  }
}

/** The partitions of a transaction share an entry, so that the coordinator adds them with one write. */
function prepare(pending: readonly PendingPartition[]) {
  const keyOf = (each: PendingPartition) =>
    [each.producerId, each.producerEpoch, each.verifyOnly, each.transactionalId].join();
  const groups = [...Map.groupBy(pending, keyOf).values()];
  const transactions = groups.flatMap((group) => {
    const topics = withPartitions(
      [],
      group.map(({ topic, partition }) => ({ name: topic, partitions: [partition] })),
    );
    return group.slice(0, 1).map((first) => ({ ...first, topics }));
  });
  const onResponse = (response: BatchedAddResponse | null): void => {
    for (const [index, group] of groups.entries()) {
      for (const { topic, partition, done } of group) {
        const result = response?.resultsByTransaction[index]?.topicResults
          .find(({ name }) => name === topic)
          ?.resultsByPartition.find(({ partitionIndex }) => partitionIndex === partition);
        done(result?.partitionErrorCode ?? (response?.errorCode || ErrorCode.NETWORK_EXCEPTION));
      }
    }
  };
  return { request: { transactions }, onResponse };
}
