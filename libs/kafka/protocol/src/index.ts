/**
 * @seatlog/kafka-protocol: Kafka's wire format. Schemas and codecs of the APIs, frames, record batches, compression,
 *   checksums and error codes. No sockets, no files, no clock.
 */
export { ProtocolError } from './protocol-error.ts';
export { ZERO_UUID, uuidFromBytes } from './uuid.ts';
export { ByteReader } from './byte-reader.ts';
export { ByteWriter } from './byte-writer.ts';
export * as field from './schema/field.ts';
// The declarations of the packaged test kit need names for OutputOf and RecordBytesInput.
export type { Field, Fields, Immutable } from './schema/field.ts';
/** @public No source imports these, but the declarations of the published packages must be able to name them. */
export type { OutputOf, RecordBytesInput } from './schema/field.ts';
export { defineRecord, type RecordInput, type RecordOf, type RecordSchema } from './schema/record-schema.ts';
export { type CoordinatorRecord, keyWithType, splitPrefix, valueWithVersion } from './schema/coordinator-record.ts';
export { includesVersion, parseVersions } from './schema/version-range.ts';
export {
  type AnyApi,
  type Api,
  type RequestData,
  type RequestInput,
  type RequestOf,
  type ResponseData,
  type ResponseInput,
  type ResponseOf,
} from './api.ts';
export { apiByKey, apis } from './messages/index.ts';
export {
  decodeRequestBody,
  decodeRequestHeader,
  encodeRequest,
  type RequestHeader,
} from './request-frame.ts';
export { decodeCorrelationId, decodeResponse, encodeResponse } from './response-frame.ts';
export {
  readSinglePartitionProduce,
  writeSinglePartitionProduceResponse,
} from './single-partition-produce.ts';
export { ErrorCode, errorByCode, errorByName, type ErrorName, errorTable } from './error-table.ts';
export { crc32c } from './crc32c.ts';
export {
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCompression,
  batchCrc,
  batchHasDeleteHorizon,
  batchHasLogAppendTime,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchMagic,
  batchMaxTimestamp,
  batchPartitionLeaderEpoch,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  computeBatchCrc,
  RECORD_BATCH_OVERHEAD,
  setBaseOffset,
  setPartitionLeaderEpoch,
  setLogAppendTime,
  updateBatchCrc,
} from './batch/batch-header.ts';
export { batchDeleteHorizon, filterBatch } from './batch/batch-filter.ts';
export { recompressBatch } from './batch/recompress-batch.ts';
export { BatchHeaderView } from './batch/batch-header-view.ts';
export { FrameSplitter } from './frame-splitter.ts';
export { isBatchCrcValid, batchesIn, batchStateAt, scanBatches } from './batch/batch-scan.ts';
export { type BatchRules, MAX_EXPANSION, type RecordError, validateBatch } from './batch/batch-validation.ts';
export { MemoryRecordsBuilder, type BuildOptions } from './batch/memory-records-builder.ts';
export type { RecordHeaderInput } from './batch/record-input.ts';
export { decodeHeaders, RecordCursor } from './batch/record-cursor.ts';
export { decodeRecords, visitRecords } from './batch/record-view.ts';
export {
  ControlRecordType,
  decodeControlRecordType,
  decodeEndTransactionMarker,
  decodeTransactionMarkerBatch,
  encodeControlRecordKey,
  encodeTransactionMarkerBatch,
  leaderChangeMessage,
  type TransactionMarker,
} from './batch/control-record.ts';
export { Compression, compressionName, compress, requireCodec } from './compression/codec.ts';
export {
  CONSUMER_PROTOCOL_TYPE,
  type ConsumerSubscription,
  consumerAssignment,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from './consumer-protocol.ts';
export { AclOperation, AclPatternType, AclPermissionType, AclResourceType, nameOfCode } from './security/acl-codes.ts';
export { normalizePem, parseJaasOptions } from './security/config-values.ts';
export {
  authenticate,
  passwordClient,
  type SaslClient,
  SaslError,
  type SaslTransport,
} from './security/sasl-client.ts';
export { MAX_SCRAM_ITERATIONS, MIN_SCRAM_ITERATIONS, ScramMechanism } from './security/scram.ts';
export { javaStringHash, partitionForGroup } from './group-partition.ts';
export {
  FetchSessionHandler,
  FINAL_FETCH_EPOCH,
  INITIAL_FETCH_EPOCH,
  isIncrementalFetch,
  nextFetchEpoch,
  NO_FETCH_SESSION,
} from './fetch-session-handler.ts';
