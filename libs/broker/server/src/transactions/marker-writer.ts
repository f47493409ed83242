/** The receiving side of WriteTxnMarkers: appends markers to the partitions that this broker leads. */
import {
  type apis,
  encodeTransactionMarkerBatch,
  ErrorCode,
  type RequestOf,
  type ResponseOf,
} from '@seatlog/kafka-protocol';
import { GROUP_OFFSETS_TOPIC, isInternalTopic } from '@seatlog/metadata-quorum';
import { appendReplicated } from '../coordination/append-replicated.ts';
import { gather } from '../coordination/gather.ts';
import type { BrokerServices } from '../requests/services.ts';

export type MarkersRequest = RequestOf<typeof apis.writeTxnMarkers>;
export type MarkersResponse = ResponseOf<typeof apis.writeTxnMarkers>;
export type MarkerWriterServices = Pick<BrokerServices, 'replicas' | 'groups' | 'clock' | 'timers'>;

/** The responses to later requests of the same coordinator wait for this long behind a slow partition. */
const REPLICATION_TIMEOUT_MS = 5000;

export function writeMarkers(
  services: MarkerWriterServices,
  request: MarkersRequest,
  respond: (response: MarkersResponse) => void,
): void {
  const writes: ((done: () => void) => void)[] = [];
  const markers = request.markers.map((marker) => ({
    producerId: marker.producerId,
    topics: marker.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => {
        const result = { partitionIndex, errorCode: ErrorCode.REQUEST_TIMED_OUT as number };
        writes.push((done) =>
          writeMarker(services, marker, name, partitionIndex, (errorCode) => {
            result.errorCode = errorCode;
            done();
          }),
        );
        return result;
      }),
    })),
  }));
  let hasResponded = false;
  const complete = (): void => {
    if (hasResponded) return;
    hasResponded = true;
    cancelTimeout();
    respond({ markers });
  };
  const cancelTimeout = services.timers.schedule(REPLICATION_TIMEOUT_MS, complete);
  gather(writes, (write, done) => write(() => done(null)), complete);
}

function writeMarker(
  { replicas, groups, clock }: MarkerWriterServices,
  requested: MarkersRequest['markers'][number],
  topic: string,
  partition: number,
  done: (errorCode: number) => void,
): void {
  const marker = {
    ...requested,
    outcome: requested.transactionResult ? 'commit' : 'abort',
    timestamp: clock.now(),
  } as const;
  const options = { transactionVersion: requested.transactionVersion };
  if (marker.producerId < 0 || marker.producerEpoch < 0) done(ErrorCode.INVALID_REQUEST);
  else if (topic === GROUP_OFFSETS_TOPIC) groups.writeMarker(partition, marker, options, done);
  else if (isInternalTopic(topic)) done(ErrorCode.INVALID_TOPIC_EXCEPTION);
  else appendReplicated(replicas, { topic, partition, batch: encodeTransactionMarkerBatch(marker) }, options, done);
}
