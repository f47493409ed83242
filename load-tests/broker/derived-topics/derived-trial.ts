/** Buyers order seats, the writer of a derived topic fails, the buyers cancel, and a successor takes over. */
import { pathToFileURL } from 'node:url';
import { readFileSync } from 'node:fs';
import { eventStatistics, seatStates } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { readCompacted } from '@seatlog/kafka-nest';
import { type ManagedProcess, startApp, until, programFile } from '@seatlog/local-stack';
import { type Stack, startTicketing } from '@seatlog/ticketing-stack';
import { Journal } from '@seatlog/audit';
import { configsOf, type Settings } from '../../run/plan/settings.ts';
import { emptyMeasurement, type Measurement } from '../../run/run-folder/attempt.ts';
import type { MeasurementListener, SubjectContext, Trial } from '../../run/runner/subject.ts';
import { BookingApi, Buyer } from '@seatlog/shop-client';
import { sum } from '../../run/statistics/sum.ts';
import { createQuietClient } from '../../faults/quiet-client.ts';
import { buySeat } from '../../sale/shop/opening-order.ts';
import { createVenue } from '../../sale/venue.ts';

const ORDERS = 20;
const READ_TIMEOUT_MS = 60_000;
const { event, seatIds } = createVenue('derived', ORDERS);

/** Each writer's group has the name of its topic. An order causes a reservation, a cancellation and a refund. */
const WRITERS = {
  'event-statistics': { app: 'event-statistics', fault: 'kill', inputsPerOrder: 2, damage: 'duplicated' },
  'seat-states': { app: 'seat-projector', fault: 'pause', inputsPerOrder: 3, damage: 'reordered' },
} as const;

export class DerivedTrial implements Trial {
  readonly #resources = new AsyncDisposableStack();
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  readonly #stack: Stack;
  readonly #client: KafkaClient;
  readonly #buyer: Buyer;
  readonly #writers: ManagedProcess[] = [];
  #takeoverMs = NaN;

  static async start(context: SubjectContext, settings: Settings): Promise<DerivedTrial> {
    const { dataDirectory, signal } = context;
    const brokerProperties = configsOf(settings, 'broker');
    const stack = await startTicketing({
      dataDirectory,
      signal,
      brokers: 1,
      syncs: false,
      brokerProperties,
      events: [event],
    });
    return new DerivedTrial(context, settings, stack);
  }

  private constructor(context: SubjectContext, settings: Settings, stack: Stack) {
    this.#context = context;
    this.#settings = settings;
    this.#stack = this.#resources.use(stack);
    this.#client = this.#resources.use(createQuietClient({ brokers: stack.endpoints.brokers }));
    const api = this.#resources.adopt(new BookingApi(stack.endpoints.bookingApiUrl, ORDERS), (each) => each.destroy());
    this.#buyer = new Buyer(api, new Journal());
  }

  pids(): ReadonlyMap<string, number> {
    return new Map([...this.#stack.processes.values(), ...this.#writers].map(({ name, pid }) => [name, pid]));
  }

  async measure(_rate: unknown, listener: MeasurementListener): Promise<void> {
    const { output } = this.#settings;
    const { fault, inputsPerOrder } = WRITERS[output];
    const first = await this.#startWriter(fault);
    const buying = Promise.all(seatIds.map((seatId, n) => buySeat(this.#buyer, `buyer-${n}`, event.eventId, seatId)));
    const [orders, failedAt] = await Promise.all([buying, this.#waitForLine(first, 'lab: fault began')]);
    listener.onFault(`${fault} ${first.name}`);
    await Promise.all(orders.map((order) => this.#buyer.cancel(order)));
    await this.#startWriter('none');
    const hasCaughtUp = async (): Promise<boolean> => {
      const committed = await this.#client.admin().fetchOffsets(output);
      return sum(committed.map(({ offset }) => offset ?? 0)) >= ORDERS * inputsPerOrder;
    };
    await until('the successor has caught up', hasCaughtUp, { signal: this.#context.signal });
    this.#takeoverMs = performance.now() - failedAt;
    if (fault !== 'pause') return;
    first.kill('SIGCONT');
    await this.#waitForLine(first, 'lab: fault ended');
  }

  async evaluate(): Promise<Measurement> {
    const { output, transactions } = this.#settings;
    const { missing, wrong } = await this.#checkOutput();
    const checked = { examined: ORDERS, examples: [] };
    return {
      ...emptyMeasurement,
      seconds: this.#takeoverMs / 1000,
      figures: { takeoverMs: this.#takeoverMs },
      verdict: {
        lost: { ...checked, found: missing, expected: 'none' },
        [WRITERS[output].damage]: { ...checked, found: wrong, expected: transactions === 'on' ? 'none' : 'certain' },
      },
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    // One of them may be paused.
    for (const writer of this.#writers) writer.kill('SIGKILL');
    return this.#resources.disposeAsync();
  }

  /** Each order must be counted once, and each seat must be free again. */
  async #checkOutput(): Promise<{ readonly missing: number; readonly wrong: number }> {
    const signal = AbortSignal.timeout(READ_TIMEOUT_MS);
    if (this.#settings.output === 'seat-states') {
      const states = [...(await readCompacted(this.#client, seatStates, { signal })).values()];
      return { missing: ORDERS - states.length, wrong: states.filter(({ status }) => status !== 'FREE').length };
    }
    const totals = await readCompacted(this.#client, eventStatistics, { signal });
    const counted = sum(Array.from(totals.values(), ({ orders }) => orders));
    return { missing: Math.max(0, ORDERS - counted), wrong: Math.max(0, counted - ORDERS) };
  }

  async #startWriter(fault: string): Promise<ManagedProcess> {
    const { dataDirectory, signal } = this.#context;
    const { brokers, databaseUrl, redisUrl } = this.#stack.endpoints;
    const { app } = WRITERS[this.#settings.output];
    const name = `${app}-${this.#writers.length + 1}`;
    const environment = {
      BROKERS: brokers,
      DATABASE_URL: databaseUrl,
      REDIS_URL: redisUrl,
      ...(app === 'seat-projector' ? { CONSUMER_GROUP: name } : { GROUP_INSTANCE_ID: app }),
      NODE_OPTIONS: `--import ${pathToFileURL(programFile('faulty-writer')).href}`,
      LAB_TRANSACTIONS: this.#settings.transactions,
      LAB_FAULT: fault,
    };
    const writer = this.#resources.use(await startApp({ app, name, dataDirectory, environment, signal })).process;
    this.#writers.push(writer);
    return writer;
  }

  /** Returns the time at which the line was found. */
  #waitForLine({ name, logFile }: ManagedProcess, line: string): Promise<number> {
    const find = () => readFileSync(logFile, 'utf8').includes(line) && performance.now();
    return until(`${name} logs "${line}"`, find, { signal: this.#context.signal });
  }
}
