/**
 * Produce: appends one record batch per partition. The broker validates the batch's header and CRC, and sets the
 * offset and leader epoch in place. The first batch of a transaction waits for its coordinator. The response is sent
 * when all partitions are complete:
 *
 * - acks=1: the leader has appended the batch.
 * - acks=-1: the high watermark has passed the batch.
 * - acks=0: there is no response. An error closes the connection, so that the producer refreshes its metadata.
 *
 * Unlike Kafka, consecutive requests on a connection do not wait for each other. The log and the responses keep their
 * order.
 */
import {
  apis,
  encodeResponse,
  ErrorCode,
  readSinglePartitionProduce,
  writeSinglePartitionProduceResponse,
} from '@seatlog/kafka-protocol';
import type { ProduceOutcome } from '@seatlog/replication';
import type { PartitionBatch } from '../replicas/replica-service.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler, type DirectHandler } from '../requests/handler.ts';
import { produceResponse } from './produce-response.ts';

/** First version that allows zstd. */
const ZSTD_FROM = 7;
const ABORTABLE_ERROR_FROM = 11;
const ADDS_PARTITIONS_FROM = 12;
const NO_RECORDS = new Uint8Array(0);

export const produce = defineHandler(
  apis.produce,
  (services) => (request, context, respond) => {
    const batches = request.topicData.flatMap(({ name, partitionData }) =>
      // Null records get INVALID_RECORD. Kafka never responds to such a request.
      partitionData.map(({ index, records }) => ({ topic: name, partition: index, batch: records ?? NO_RECORDS })),
    );
    append(services, request, context.apiVersion, batches, context, (outcomes) =>
      respond(outcomes === null ? null : produceResponse(services, request.topicData, outcomes, context)),
    );
  },
  { pipelined: true, direct: produceToSinglePartition },
);

/**
 * Most requests have one partition. They are decoded, and their successful responses encoded, without intermediate
 * objects.
 */
function produceToSinglePartition(services: BrokerServices): DirectHandler {
  return (frame, exchange) => {
    const request = readSinglePartitionProduce(frame);
    if (request === null) return false;
    const { apiVersion, correlationId, topic, index, records } = request;
    const batches = [{ topic, partition: index, batch: records }];
    append(services, request, apiVersion, batches, exchange, (outcomes) => {
      const outcome = outcomes?.[0];
      if (outcomes === null || outcome === undefined) {
        exchange.respond(null);
      } else if (outcome.errorCode === ErrorCode.NONE) {
        exchange.respondDirectly((output) => writeSinglePartitionProduceResponse(output, request, outcome));
      } else {
        const topicData = [{ name: topic, partitionData: [{ index, records }] }];
        const context = { apiVersion, listenerName: exchange.listenerName };
        const response = produceResponse(services, topicData, outcomes, context);
        exchange.respond(encodeResponse(apis.produce, apiVersion, correlationId, response));
      }
    });
    return true;
  };
}

/** Appends the batches. Calls `respond` with one outcome per batch, or with null for acks=0. */
function append(
  { replicas, metrics, transactions }: BrokerServices,
  request: { readonly acks: number; readonly timeoutMs: number; readonly transactionalId?: string | null },
  apiVersion: number,
  batches: readonly PartitionBatch[],
  exchange: { closeConnection(reason: string): void },
  respond: (outcomes: readonly ProduceOutcome[] | null) => void,
): void {
  const { acks, timeoutMs, transactionalId = null } = request;
  const verify =
    transactionalId === null
      ? undefined
      : transactions.verifier.forClient({
          transactionalId,
          addsPartitions: apiVersion >= ADDS_PARTITIONS_FROM,
          supportsAbortableError: apiVersion >= ABORTABLE_ERROR_FROM,
          retriableError: ErrorCode.NOT_ENOUGH_REPLICAS,
        });
  metrics.produceRequests += 1;
  replicas.produce(
    { acks, timeoutMs, origin: 'client', allowZstd: apiVersion >= ZSTD_FROM, batches, verify },
    acks === 0 ? withoutResponse(metrics, exchange, respond) : respond,
  );
}

function withoutResponse(
  metrics: BrokerServices['metrics'],
  exchange: { closeConnection(reason: string): void },
  respond: (outcomes: null) => void,
) {
  return (outcomes: readonly ProduceOutcome[]): void => {
    const failed = outcomes.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failed !== undefined) {
      metrics.failedProduceRequests += 1;
      exchange.closeConnection(`a produce request with acks=0 failed with error ${failed.errorCode}`);
    }
    respond(null);
  };
}
