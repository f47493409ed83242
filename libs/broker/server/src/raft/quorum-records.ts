/** Adds the records of the log or of a snapshot to a response of the quorum replica, which does not contain them. */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { LogReadRequest, RespondEffect, ResponseToSend, SnapshotReadRequest } from '@seatlog/metadata-quorum';
import type { MetadataLog } from './metadata-log.ts';

export function withRecords(response: RespondEffect, log: MetadataLog): ResponseToSend {
  const { read } = response;
  if (read === null) return response;
  if (response.api === 'fetch' && read.from === 'log') return withBatches(response, read, log);
  if (response.api === 'fetchSnapshot' && read.from === 'snapshot') return withSnapshotChunk(response, read, log);
  throw new Error(`a response to ${response.api} cannot contain bytes of the ${read.from}`);
}

function withBatches(
  { api, body }: ResponseToSend & { readonly api: 'fetch' },
  { fromOffset, toOffset, maxBytes }: LogReadRequest,
  log: MetadataLog,
): ResponseToSend {
  // A snapshot has replaced these records since the replica decided to send them. The next fetch gets that snapshot.
  if (fromOffset < log.logStartOffset) return { api, body };
  const { records } = log.read(fromOffset, maxBytes, toOffset);
  const responses = body.responses.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({ ...partition, records })),
  }));
  return { api, body: { ...body, responses } };
}

function withSnapshotChunk(
  { api, body }: ResponseToSend & { readonly api: 'fetchSnapshot' },
  { id, position, maxBytes }: SnapshotReadRequest,
  log: MetadataLog,
): ResponseToSend {
  const chunk = log.readSnapshot(id, position, maxBytes);
  const bytes = chunk === null ? { errorCode: ErrorCode.SNAPSHOT_NOT_FOUND } : { unalignedRecords: chunk };
  const topics = body.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({ ...partition, ...bytes })),
  }));
  return { api, body: { ...body, topics } };
}
