/** `GET /partitions/:topic/:partition/...`: the log of this broker's replica, including records that are not committed. */
import { isIP } from 'node:net';
import type { OffsetLookup } from '@seatlog/view-contracts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';
import type { BrokerEvents } from './broker-events.ts';
import { type HttpReply, jsonReply } from './http-endpoints.ts';

const ROUTE = /^\/partitions\/([\w.-]+)\/(\d+)\/(segments|lookup|bytes|times)$/;
const MAX_BATCH_BYTES = 2 * 1024 * 1024;

export function partitionReply(services: BrokerServices, events: BrokerEvents, url: URL): HttpReply {
  if (!services.config.values['seatlog.http.records']) {
    return problem(403, 'Set seatlog.http.records=true to read records over HTTP.');
  }
  if (!isOwnHost(services, url.hostname))
    return problem(421, 'Use the IP address or the advertised name of this broker.');
  const [, topic = '', index, resource] = ROUTE.exec(url.pathname) ?? [];
  if (resource === undefined)
    return problem(404, 'Use /partitions/:topic/:partition/ with segments, lookup, bytes or times.');
  const partition = services.replicas.partition(topic, Number(index));
  if (partition === undefined) return problem(404, `This broker has no replica of ${topic}-${index}.`);
  if (resource === 'segments') return jsonReply(200, partition.log.describeSegments());

  const text = url.searchParams.get('offset') ?? '';
  if (!/^\d{1,15}$/.test(text)) return problem(400, 'Add ?offset= with the offset of a record.');
  const offset = Number(text);
  if (resource === 'times') return jsonReply(200, events.timesOf(partition, offset));
  return batchReply(partition, offset, resource);
}

function batchReply(partition: ReadablePartition, offset: number, resource: string): HttpReply {
  const { log, logStartOffset, logEndOffset } = partition;
  const trace = log.traceLookup(offset);
  const batch = trace?.batches.at(-1);
  if (trace === null || batch === undefined) {
    return problem(
      404,
      `Offset ${offset} is not in this log, which starts at ${logStartOffset} and ends before ${logEndOffset}.`,
    );
  }
  if (resource === 'lookup') {
    return jsonReply(200, { ...trace, index: Buffer.from(trace.index).toString('base64') } satisfies OffsetLookup);
  }
  if (batch.sizeBytes > MAX_BATCH_BYTES)
    return problem(413, `The batch has ${batch.sizeBytes} bytes. Read it with a consumer.`);
  const read = partition.read(offset, { maxBytes: 1, bound: 'log-end' });
  const body = Buffer.concat(read.records);
  read.release();
  const headers = { 'seatlog-segment': trace.segment, 'seatlog-position': batch.position };
  return { status: 200, type: 'application/octet-stream', body, headers };
}

/** A web page could point its own domain to this address and read records (DNS rebinding). Such a name has a dot. */
function isOwnHost(services: BrokerServices, name: string): boolean {
  return !name.includes('.') || isIP(name) !== 0 || services.advertisedListeners().some(({ host }) => host === name);
}

function problem(status: number, detail: string): HttpReply {
  return jsonReply(status, { detail });
}
