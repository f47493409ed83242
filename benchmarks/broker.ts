/**
 * Measures the CPU time that the broker needs per MiB for produce and fetch, compared with minimal servers that do
 * only a part of that work.
 *
 * The broker and each minimal server run in their own process; the client uses the other core. Then three clients
 * produce to the same broker, interleaved, each in its own process. Prints tables and a JSON line.
 */
import { startBrokerProcess } from './broker/broker-process.ts';
import { compareFetch, type FetchResult } from './broker/fetch-comparison.ts';
import { compareProduce, type ProduceResult } from './broker/produce-comparison.ts';
import { MIB, percent, printReport, table, thousands, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { formatReport as formatClients, run as compareClients, type SdkReport } from './sdk.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

export interface BrokerReport {
  readonly benchmark: 'broker';
  readonly node: string;
  readonly rounds: number;
  readonly durability: string;
  readonly acks: 1;
  readonly produce: readonly ProduceResult[];
  readonly fetch: FetchResult;
  readonly clients: SdkReport;
}

/** Short, because the fastest clients write 1 GB/s, and too many dirty pages slow down all writers. */
const CLIENT_SECONDS = 0.5;
const CLIENT_SHAPES = ['produce-1000x1k', 'produce-100x1k-5-in-flight', 'sequential-100'] as const;
const BATCHES = [1, 16, 100, 1000] as const;
const SMALL_BATCH_SHARE = 0.5;

async function run(rounds: number, mebibytes: number): Promise<BrokerReport> {
  using directory = temporaryFolder('broker-benchmark');
  await using broker = await startBrokerProcess(directory.path);
  const produce = await Array.fromAsync(BATCHES, (recordsPerBatch) => {
    const bytesPerMeasurement = mebibytes * MIB * (recordsPerBatch === 1 ? SMALL_BATCH_SHARE : 1);
    return compareProduce(broker, directory.path, recordsPerBatch, rounds, bytesPerMeasurement);
  });
  const fetch = await compareFetch(broker, rounds, mebibytes * MIB * 4);
  const address = `127.0.0.1:${broker.port}`;
  const clients = await compareClients(rounds, CLIENT_SECONDS, CLIENT_SHAPES, address);
  return {
    benchmark: 'broker',
    node: process.version,
    rounds,
    durability: 'page cache (log.flush.interval.messages unlimited)',
    acks: 1,
    produce,
    fetch,
    clients,
  };
}

function formatReport({ produce, fetch, clients, acks, durability, rounds }: BrokerReport): string {
  return [
    `Produce, acks=${acks}, ${durability}; CPU in µs/MiB, medians of ${rounds} rounds`,
    table([
      ['records/batch', 'records/s', 'broker', 'receive', '+ CRC', '+ write', 'broker/floor'],
      ...produce.map((row) => [
        String(row.recordsPerBatch),
        thousands(row.recordsPerSecond),
        row.brokerMicrosPerMib.toFixed(0),
        row.receiveMicrosPerMib.toFixed(0),
        row.crcMicrosPerMib.toFixed(0),
        row.floorMicrosPerMib.toFixed(0),
        times(row.timesFloor),
      ]),
    ]),
    '',
    `Hot fetch of ${(fetch.fetchBytes / MIB).toFixed(2)} MiB per request, compared with socket.write of the same bytes`,
    table([
      ['', 'MiB/s', 'CPU µs/MiB'],
      ['broker', fetch.brokerMibPerSecond.toFixed(0), fetch.brokerMicrosPerMib.toFixed(0)],
      ['bare', fetch.bareMibPerSecond.toFixed(0), fetch.bareMicrosPerMib.toFixed(0)],
      ['share', percent(fetch.shareOfThroughput), percent(fetch.shareOfCpu)],
    ]),
    '',
    `Clients producing to this broker, acks=1 (seatlog-idempotent: acks=all), ${durability}`,
    formatClients(clients),
  ].join('\n');
}

const { rounds, mebibytes } = readArguments('broker');
const report = await run(rounds, mebibytes);
printReport(formatReport(report), report);
