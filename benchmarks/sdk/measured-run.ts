/**
 * Measures one client with one shape in this process: `measured-run.ts <client> <shape> <brokers> <seconds>`.
 * Warms up for half of the time, then measures. Prints one line of JSON.
 */
import { ownCpuMs } from '../runner/process-cpu.ts';
import { kafkajsClient } from './kafkajs-client.ts';
import { platformaticClient } from './platformatic-client.ts';
import { seatlogClient } from './seatlog-client.ts';
import { type MeasuredClient, type SdkContender, type Shape, type ShapeName, SHAPES, topicFor } from './shapes.ts';

export interface RunResult {
  readonly records: number;
  readonly ms: number;
  readonly cpuMs: number;
  /** Median latency of a send in microseconds if records are sent one after another, otherwise null. */
  readonly p50Micros: number | null;
}

const FACTORIES = {
  seatlog: (brokers: string) => seatlogClient(brokers, 1),
  'seatlog-idempotent': (brokers: string) => seatlogClient(brokers, -1),
  kafkajs: kafkajsClient,
  platformatic: platformaticClient,
};

class Stopwatch {
  readonly #warmUpMs: number;
  readonly #measureMs: number;
  #startedAt = performance.now();
  #cpuAtStart = ownCpuMs();
  #records = 0;
  #isWarm = false;
  readonly #sendMs: number[] = [];

  constructor(seconds: number) {
    this.#measureMs = seconds * 1000;
    this.#warmUpMs = this.#measureMs / 2;
  }

  count(records: number): boolean {
    const elapsed = performance.now() - this.#startedAt;
    if (!this.#isWarm) {
      if (elapsed < this.#warmUpMs) return false;
      this.#isWarm = true;
      this.#startedAt = performance.now();
      this.#cpuAtStart = ownCpuMs();
      return false;
    }
    this.#records += records;
    return elapsed >= this.#measureMs;
  }

  recordLatency(ms: number): void {
    if (this.#isWarm) this.#sendMs.push(ms);
  }

  result(): RunResult {
    const cpuMs = ownCpuMs() - this.#cpuAtStart;
    const ms = performance.now() - this.#startedAt;
    const p50 = this.#sendMs.toSorted((a, b) => a - b)[this.#sendMs.length >> 1];
    return { records: this.#records, ms, cpuMs, p50Micros: p50 === undefined ? null : p50 * 1000 };
  }
}

async function produce(
  client: MeasuredClient,
  shape: Extract<Shape, { type: 'produce' }>,
  seconds: number,
): Promise<RunResult> {
  const topic = topicFor(shape);
  const value = Buffer.alloc(shape.valueBytes, 'x');
  const sendOne = client.sender(topic, value, 1);
  await sendOne();
  const send = client.sender(topic, value, shape.perSend);
  const stopwatch = new Stopwatch(seconds);
  if (shape.perSend === 1 && shape.inFlight > 1) {
    // Sends in bursts, like an API that receives many requests at the same time.
    for (let isDone = false; !isDone;) {
      await Promise.all(Array.from({ length: shape.inFlight }, send));
      isDone = stopwatch.count(shape.inFlight);
    }
    return stopwatch.result();
  }
  let isDone = false;
  const isOneByOne = shape.perSend === 1;
  const sendLoop = async (): Promise<void> => {
    while (!isDone) {
      const sentAt = isOneByOne ? performance.now() : 0;
      await send();
      if (isOneByOne) stopwatch.recordLatency(performance.now() - sentAt);
      isDone ||= stopwatch.count(shape.perSend);
    }
  };
  await Promise.all(Array.from({ length: shape.inFlight }, sendLoop));
  return stopwatch.result();
}

async function consume(client: MeasuredClient, shape: Shape, seconds: number): Promise<RunResult> {
  let stopwatch: Stopwatch | null = null;
  let result: RunResult | null = null;
  await client.consume(topicFor(shape), (records, bytes) => {
    if (bytes !== records * shape.valueBytes) throw new Error(`${records} records with ${bytes} bytes`);
    stopwatch ??= new Stopwatch(seconds);
    if (result === null && stopwatch.count(records)) result = stopwatch.result();
    return result !== null;
  });
  return result ?? { records: 0, ms: 0, cpuMs: 0, p50Micros: null };
}

const [clientName, shapeName, brokers = '', seconds = '2'] = process.argv.slice(2);
const shape = SHAPES[shapeName as ShapeName];
const client = await FACTORIES[clientName as SdkContender](brokers);
const measure =
  shape.type === 'produce' ? produce(client, shape, Number(seconds)) : consume(client, shape, Number(seconds));
console.log(JSON.stringify(await measure));
// Some clients keep connections open for a while. The result is printed, so the process can exit.
process.exit(0);
