/**
 * Compares this client with kafkajs and @platformatic/kafka. Each client runs in its own process, interleaved. Prints
 * the best round of each and their ratios, so that slow rounds of a peer cannot flatter this client.
 *
 * `shapes` is a list with commas. The target `stub` is a stub broker, so that only the clients are measured. A real broker
 * (`host:port`) must create topics automatically, and only the produce shapes run. All clients use acks=1.
 * `seatlog-idempotent` is this client with its defaults (acks=all, idempotent). Prints a table and a JSON line.
 *
 * Sequential sends are limited by the round trip between two processes, and large batches by copying in the kernel.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { startChild } from './runner/child.ts';
import { printReport, table } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { inTurns } from './runner/rounds.ts';
import type { RunResult } from './sdk/measured-run.ts';
import { CONTENDERS, type SdkContender, type ShapeName, SHAPES } from './sdk/shapes.ts';

interface Ratios {
  readonly toBestPeer: number;
  readonly toKafkajs: number;
  readonly toPlatformatic: number;
}

interface ShapeReport {
  readonly shape: ShapeName;
  readonly rates: Readonly<Partial<Record<SdkContender, number>>>;
  /** CPU time of the client process per record, in microseconds. */
  readonly cpuMicros: Readonly<Partial<Record<SdkContender, number>>>;
  /** Median latency of a send in microseconds. Only for sequential sends. */
  readonly p50Micros: Readonly<Partial<Record<SdkContender, number>>>;
  readonly ratios: Ratios;
  /** Ratios of the CPU time per record, which are also valid on a busy machine. */
  readonly cpuRatios: Ratios;
}

interface SdkReport {
  readonly benchmark: 'sdk';
  readonly node: string;
  readonly broker: string;
  readonly rounds: number;
  readonly seconds: number;
  readonly shapes: readonly ShapeReport[];
  /** Records of 100 B in batches of 1,000 compared with single records. */
  readonly batching: { readonly batched: number; readonly singles: number; readonly ratio: number } | null;
}

const RUN_TIMEOUT_MS = 120_000;
const MEASURED_RUN = fileURLToPath(new URL('sdk/measured-run.ts', import.meta.url));
const STUB_BROKER = fileURLToPath(new URL('sdk/stub-broker.ts', import.meta.url));
const execute = promisify(execFile);

async function run(rounds: number, seconds: number, shapes: readonly ShapeName[], brokers: string): Promise<SdkReport> {
  await using stubBroker = brokers === 'stub' ? await startChild([STUB_BROKER]) : null;
  const address = stubBroker === null ? brokers : `127.0.0.1:${stubBroker.port}`;
  const subjects = shapes.flatMap((shape) => contendersFor(shape).map((contender) => ({ shape, contender })));
  const results = await inTurns(subjects, rounds, ({ shape, contender }) =>
    measure(contender, shape, address, seconds),
  );
  const reports = shapes.map((shape) =>
    report(
      shape,
      (contender) => results.find((one) => one.shape === shape && one.contender === contender)?.turns ?? [],
    ),
  );
  return {
    benchmark: 'sdk',
    node: process.version,
    broker: brokers,
    rounds,
    seconds,
    shapes: reports,
    batching: batching(reports),
  };
}

function contendersFor(shape: ShapeName): readonly SdkContender[] {
  return SHAPES[shape].type === 'produce' ? CONTENDERS : CONTENDERS.filter((name) => name !== 'seatlog-idempotent');
}

async function measure(
  contender: SdkContender,
  shape: ShapeName,
  brokers: string,
  seconds: number,
): Promise<RunResult> {
  const args = [MEASURED_RUN, contender, shape, brokers, String(seconds)];
  const { stdout } = await execute(process.execPath, args, {
    timeout: RUN_TIMEOUT_MS,
    env: { ...process.env, KAFKAJS_NO_PARTITIONER_WARNING: '1' },
  });
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as RunResult;
}

function report(shape: ShapeName, resultsOf: (contender: SdkContender) => readonly RunResult[]): ShapeReport {
  const rates: Partial<Record<SdkContender, number>> = {};
  const cpuMicros: Partial<Record<SdkContender, number>> = {};
  const p50Micros: Partial<Record<SdkContender, number>> = {};
  for (const contender of contendersFor(shape)) {
    rates[contender] = Math.round(Math.max(...resultsOf(contender).map(({ records, ms }) => (records / ms) * 1000)));
    cpuMicros[contender] = roundToHundredths(
      Math.min(...resultsOf(contender).map(({ records, cpuMs }) => (cpuMs / records) * 1000)),
    );
    const p50s = resultsOf(contender).flatMap((result) => result.p50Micros ?? []);
    if (p50s.length > 0) p50Micros[contender] = roundToHundredths(Math.min(...p50s));
  }
  const perCpu = Object.fromEntries(Object.entries(cpuMicros).map(([contender, micros]) => [contender, 1 / micros]));
  return { shape, rates, cpuMicros, p50Micros, ratios: ratiosOf(rates), cpuRatios: ratiosOf(perCpu) };
}

function ratiosOf({ seatlog = 0, kafkajs = 1, platformatic = 1 }: Partial<Record<SdkContender, number>>): Ratios {
  return {
    toBestPeer: roundToHundredths(seatlog / Math.max(kafkajs, platformatic)),
    toKafkajs: roundToHundredths(seatlog / kafkajs),
    toPlatformatic: roundToHundredths(seatlog / platformatic),
  };
}

/** Includes both rates, because slow single sends would also cause a high ratio. */
function batching(reports: readonly ShapeReport[]): SdkReport['batching'] {
  const rateOf = (name: ShapeName): number | undefined => reports.find(({ shape }) => shape === name)?.rates.seatlog;
  const batched = rateOf('produce-1000x100');
  const singles = rateOf('sequential-100');
  if (batched === undefined || singles === undefined) return null;
  return { batched, singles, ratio: roundToHundredths(batched / singles) };
}

function roundToHundredths(value: number): number {
  return Math.round(value * 100) / 100;
}

function formatReport(sdk: SdkReport): string {
  const thousands = (value: number | undefined): string => (value === undefined ? '-' : `${Math.round(value / 1000)}k`);
  const rows = sdk.shapes.map(({ shape, rates, ratios, cpuRatios }) => [
    shape,
    ...CONTENDERS.map((contender) => thousands(rates[contender])),
    `${ratios.toPlatformatic}x (${cpuRatios.toPlatformatic}x)`,
    `${ratios.toKafkajs}x (${cpuRatios.toKafkajs}x)`,
  ]);
  const p50s = sdk.shapes
    .filter(({ p50Micros }) => Object.keys(p50Micros).length > 0)
    .map(({ shape, p50Micros }) => [
      `${shape}: p50, µs`,
      ...CONTENDERS.map((contender) => (p50Micros[contender] ?? Number.NaN).toFixed(0)),
    ]);
  const header = ['records/s', ...CONTENDERS, 'vs. platformatic (CPU)', 'vs. kafkajs (CPU)'];
  return table([header, ...rows, ...p50s]);
}

const { rounds, seconds, shapes, target: brokers } = readArguments('sdk');
const requestedShapes = shapes === 'all' ? Object.keys(SHAPES) : shapes.split(',');
// Only the stub broker has endless topics to consume.
const names = (requestedShapes as ShapeName[]).filter((name) => brokers === 'stub' || SHAPES[name].type === 'produce');
const sdk = await run(rounds, seconds, names, brokers);
const lines = [formatReport(sdk)];
if (sdk.batching !== null) {
  const { batched, singles, ratio } = sdk.batching;
  lines.push(`batches of 1000 x 100 B: ${batched} records/s, one at a time: ${singles} records/s: ${ratio}x`);
}
printReport(lines.join('\n'), sdk);
