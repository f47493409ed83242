/**
 * Stub broker that does not validate or store anything, so that only the client is measured. Produce requests are
 * acknowledged immediately. Topics named `consume-<bytes>` contain an endless series of equal records. Groups have one
 * member.
 */
import { type OnReadOpts, Socket } from 'node:net';
import {
  apis,
  decodeRequestBody,
  decodeRequestHeader,
  encodeAssignment,
  encodeResponse,
  ErrorCode,
  FrameSplitter,
  MemoryRecordsBuilder,
  setBaseOffset,
  ZERO_UUID,
  type AnyApi,
  type Api,
  type RequestOf,
} from '@seatlog/kafka-protocol';
import { listen } from './listen.ts';

const CONSUME_TOPIC = /^consume-(\d+)$/;
const BATCH_BYTES = 100_000;
const READ_BYTES = 65_536;
const ENDLESS_OFFSET = 1e12;
const TOPIC_IDS = new Map<string, string>();

interface Stream {
  readonly batch: Uint8Array;
  readonly count: number;
}

const streams = new Map<string, Stream>();

function getStream(topic: string): Stream | null {
  const valueBytes = Number(CONSUME_TOPIC.exec(topic)?.[1] ?? 0);
  if (valueBytes === 0) return null;
  return streams.getOrInsertComputed(topic, () => {
    const writer = new MemoryRecordsBuilder({ maxBytes: BATCH_BYTES });
    const value = Buffer.alloc(valueBytes, 'y');
    while (writer.append(Date.now(), null, value));
    return { count: writer.recordCount, batch: writer.build() };
  });
}

function topicId(name: string): string {
  return TOPIC_IDS.getOrInsertComputed(name, () => {
    const bytes = Buffer.alloc(16);
    bytes.writeInt32BE(TOPIC_IDS.size + 1, 12);
    return bytes.toString('base64url');
  });
}

function resolveTopicName(topic: string, id: string): string {
  if (id === ZERO_UUID) return topic;
  return [...TOPIC_IDS].find(([, topicId]) => topicId === id)?.[0] ?? topic;
}

let nextOffset = 0;

function metadata(body: RequestOf<typeof apis.metadata>) {
  return {
    brokers: [{ nodeId: 1, host: '127.0.0.1', port }],
    clusterId: 'stub',
    controllerId: 1,
    topics: (body.topics ?? []).map(({ name }) => ({
      errorCode: 0,
      name,
      topicId: topicId(name ?? ''),
      partitions: [{ errorCode: 0, partitionIndex: 0, leaderId: 1, leaderEpoch: 0, replicaNodes: [1], isrNodes: [1] }],
    })),
  };
}

function fetch(body: RequestOf<typeof apis.fetch>) {
  return {
    responses: body.topics.map(({ topic, topicId: id, partitions }) => ({
      topic,
      topicId: id,
      partitions: partitions.map(({ partition, fetchOffset, partitionMaxBytes }) => ({
        partitionIndex: partition,
        errorCode: 0,
        highWatermark: ENDLESS_OFFSET,
        lastStableOffset: ENDLESS_OFFSET,
        logStartOffset: 0,
        abortedTransactions: null,
        records: batchesFrom(getStream(resolveTopicName(topic, id)), fetchOffset, partitionMaxBytes),
      })),
    })),
  };
}

function batchesFrom(stream: Stream | null, fetchOffset: number, maxBytes: number): Uint8Array[] {
  if (stream === null) return [];
  const parts: Uint8Array[] = [];
  const { batch, count } = stream;
  let offset = fetchOffset - (fetchOffset % count);
  for (let size = 0; size === 0 || size + batch.length <= maxBytes; size += batch.length) {
    // Copies the header, because the same records are sent many times with different offsets.
    const header = Buffer.from(batch.subarray(0, 61));
    setBaseOffset(header, 0, offset);
    parts.push(header, batch.subarray(61));
    offset += count;
  }
  return parts;
}

type RequestHandler = (body: unknown, version: number) => unknown;

const handlers = new Map<AnyApi, RequestHandler>();

function registerHandler<Request>(
  api: Api<Request, unknown, never, never>,
  handler: (body: Request, version: number) => unknown,
): void {
  handlers.set(api, handler as RequestHandler);
}

registerHandler(apis.metadata, metadata);
registerHandler(apis.fetch, fetch);
registerHandler(apis.initProducerId, () => ({ errorCode: 0, producerId: 1, producerEpoch: 0 }));
registerHandler(apis.produce, ({ topicData }) => ({
  responses: topicData.map(({ name, partitionData }) => ({
    name,
    partitionResponses: partitionData.map(({ index }) => ({ index, errorCode: 0, baseOffset: nextOffset++ })),
  })),
}));
registerHandler(apis.listOffsets, ({ topics }) => ({
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0, offset: 0 })),
  })),
}));
registerHandler(apis.findCoordinator, ({ coordinatorKeys }, version) => {
  const coordinator = { errorCode: 0, errorMessage: null, nodeId: 1, host: '127.0.0.1', port };
  return version >= 4 ? { coordinators: coordinatorKeys.map((key) => ({ ...coordinator, key })) } : coordinator;
});
registerHandler(apis.joinGroup, ({ protocols, memberId }, version) => ({
  errorCode: 0,
  generationId: 1,
  protocolType: version >= 7 ? 'consumer' : null,
  protocolName: protocols[0]?.name ?? '',
  leader: 'the-member',
  memberId: 'the-member',
  members: [{ memberId: 'the-member', metadata: protocols[0]?.metadata ?? new Uint8Array(), was: memberId }],
}));
registerHandler(apis.syncGroup, ({ assignments }) => ({
  errorCode: 0,
  assignment: assignments[0]?.assignment ?? encodeAssignment({ assignedPartitions: [] }),
}));
registerHandler(apis.heartbeat, () => ({ errorCode: 0 }));
registerHandler(apis.leaveGroup, () => ({ errorCode: 0, members: [] }));
registerHandler(apis.offsetFetch, ({ groups, topics }, version) => {
  const none = { committedOffset: -1, metadata: '', errorCode: 0 };
  const withoutOffsets = (list: readonly { name: string; partitionIndexes: readonly number[] }[] | null) => ({
    errorCode: 0,
    topics: (list ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...none })),
    })),
  });
  if (version < 8) return withoutOffsets(topics);
  return { groups: groups.map((group) => ({ groupId: group.groupId, ...withoutOffsets(group.topics) })) };
});
registerHandler(apis.offsetCommit, ({ topics }) => ({
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })),
  })),
}));
registerHandler(apis.apiVersions, () => ({
  errorCode: 0,
  apiKeys: Array.from(handlers.keys(), (api) => ({
    apiKey: api.key,
    minVersion: api.advertisedMinVersion,
    maxVersion: api.maxVersion,
  })),
}));

function handle(socket: Socket, frame: Uint8Array): void {
  const header = decodeRequestHeader(frame);
  const { api, apiVersion, correlationId } = header;
  const handler = api === undefined ? undefined : handlers.get(api);
  if (api === undefined || handler === undefined) {
    socket.destroy();
    return;
  }
  if (!header.isSupported) {
    const errorResponse = {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 4 }],
    };
    write(socket, encodeResponse(apis.apiVersions, 0, correlationId, errorResponse));
    return;
  }
  // `registerHandler` has paired each API with a handler of the same types.
  const typedApi = api as unknown as Api<unknown, unknown, never, unknown>;
  const body = decodeRequestBody(typedApi, header, frame);
  write(socket, encodeResponse(typedApi, apiVersion, correlationId, handler(body, apiVersion)));
}

function write(socket: Socket, parts: readonly Uint8Array[]): void {
  socket.cork();
  for (const part of parts) socket.write(part);
  socket.uncork();
}

/** Reads into reused memory, as the real broker does, so that a large request costs little more than its bytes. */
function readerOf(socket: () => Socket): OnReadOpts {
  const shared = Buffer.allocUnsafeSlow(READ_BYTES);
  let frameMemory = shared;
  const splitter = new FrameSplitter((frame) => handle(socket(), frame), {
    allocate: (size) => {
      if (size > frameMemory.length) frameMemory = Buffer.allocUnsafeSlow(size);
      return frameMemory;
    },
  });
  return {
    buffer: () => splitter.receiveBuffer ?? shared,
    callback: (length, memory) => {
      splitter.receive(memory, length);
      return true;
    },
  };
}

const port: number = await listen(readerOf);
