/**
 * The settings of a running sale (L12). Each is read from the service that has it, so a restart cannot falsify it. A
 * limit of the provider that is set here is unknown to the shop. Only `--provider-limit` also makes the shop pace
 * itself.
 */
import { reservationEvents } from '@seatlog/booking';
import type { Admin } from '@seatlog/kafka-client';
import { AcksHistory, plural, setSwitches } from '@seatlog/load-tests';
import { ControlError } from '@seatlog/load-tests/server';
import { LocalStackError } from '@seatlog/local-stack';
import { configureSimulator, readSimulator } from '@seatlog/payments';
import type { Simulated } from '@seatlog/view-contracts';
import type { ApiSwitches, SaleSettings } from '@seatlog/contracts';
import { secretSetting } from '../settings.ts';
import type { StagedProcess, StagedShop } from '../staged-process.ts';
import { describePartitions } from './order-log.ts';

const TOPIC = { type: 'topic', name: reservationEvents.name } as const;
const MIN_ISR = 'min.insync.replicas';
const OPTIONS = { timeoutMs: 5000 } as const;
const SIMULATOR_SECRET = secretSetting('PAYMENT_SIMULATOR_SECRET');

export interface Workers {
  readonly all: () => readonly StagedProcess[];
  readonly add: () => Promise<void>;
}

export class SaleControls {
  readonly #stack: StagedShop;
  readonly #admin: Admin;
  readonly #workers: Workers;
  readonly #acks: AcksHistory;
  /** New workers are listed only when they are ready. */
  #scalingTo: number | null = null;
  /** The names of the workers that a lower number of workers has stopped. */
  #removed: ReadonlySet<string> = new Set();

  constructor(stack: StagedShop, admin: Admin, workers: Workers, acks = new AcksHistory()) {
    this.#stack = stack;
    this.#admin = admin;
    this.#workers = workers;
    this.#acks = acks;
  }

  /** Leaves out the settings of services that do not respond. */
  async read(): Promise<SaleSettings> {
    const switches = this.setSwitches({});
    const configs = this.#admin.describeConfigs([{ ...TOPIC, names: [MIN_ISR] }], OPTIONS);
    const parts = await Promise.allSettled([
      switches.then(({ acks, key }) => ({ acks, key })),
      configs.then(([topic]) => ({ minIsr: Number(topic?.entries[0]?.value) })),
      switches.then(async (used) => ({
        partitions: used.partitions ?? (await describePartitions(this.#admin, OPTIONS)).length,
      })),
      this.#readProvider(),
    ]);
    const running = this.#workers.all().filter(({ status }) => !['down', 'stopping'].includes(status.state));
    const workers = this.#scalingTo ?? running.length;
    return parts.reduce<SaleSettings>((all, part) => ('value' in part ? { ...all, ...part.value } : all), {
      workers,
      ...this.#stack.simulated,
    });
  }

  /** Such a worker is down on purpose, unlike a killed one. */
  hasRemoved({ status }: Pick<StagedProcess, 'status'>): boolean {
    return this.#removed.has(status.name) && ['down', 'stopping'].includes(status.state);
  }

  /** Calls `mark` with a few words after each change. */
  async change(settings: SaleSettings, mark: (text: string) => void): Promise<void> {
    const apply = async <Value>(
      value: Value | undefined,
      change: (value: Value) => unknown,
      text: string,
    ): Promise<void> => {
      if (value === undefined) return;
      await change(value);
      mark(text);
    };
    const { acks, minIsr, key, partitions, workers, providerLatencyMs: latency, providerLimit: limit } = settings;
    const { workPerSeatMs: work, replicaDistanceMs: distance } = settings;
    const provider = this.#stack.endpoints.paymentSimulatorUrl ?? '';
    const workText = work === 0 ? 'No work per seat' : `${work} ms per seat (simulated)`;
    const distanceText = distance === 0 ? 'No replica distance' : `${distance} ms between brokers (simulated)`;
    const limitText = limit === 0 ? 'No provider limit' : `Provider limit ${limit} per second`;
    await apply(acks, () => this.setSwitches({ acks }), `acks=${acks}`);
    await apply(minIsr, (count) => this.#setMinIsr(count), `min ISR ${minIsr}`);
    await apply(key, () => this.setSwitches({ key }), `Key: ${key}`);
    await apply(partitions, (count) => this.#usePartitions(count), plural(partitions ?? 0, 'partition'));
    await apply(work, (workPerSeatMs) => this.#simulate({ workPerSeatMs }), workText);
    await apply(distance, (replicaDistanceMs) => this.#simulate({ replicaDistanceMs }), distanceText);
    await apply(workers, (count) => this.#scale(count), plural(workers ?? 0, 'worker'));
    await apply(
      latency,
      (latencyMs) => configureSimulator(provider, { latencyMs }, SIMULATOR_SECRET),
      `Provider latency ${latency} ms`,
    );
    await apply(limit, (rateLimit) => configureSimulator(provider, { rateLimit }, SIMULATOR_SECRET), limitText);
  }

  /** Returns all switches of the booking API. */
  async setSwitches(switches: ApiSwitches): Promise<ApiSwitches> {
    const sentAt = Date.now();
    const current = await setSwitches(this.#stack.endpoints, switches, AbortSignal.timeout(OPTIONS.timeoutMs)).catch(
      () => {
        throw new ControlError(503, 'The booking API does not respond.');
      },
    );
    if (current.acks !== undefined) this.#acks.record(current.acks, sentAt, Date.now());
    return current;
  }

  /** Like new partitions, it is stored with the topic, so it outlasts the demo. */
  async #setMinIsr(minIsr: number): Promise<void> {
    const replicas = (await describePartitions(this.#admin, OPTIONS))[0]?.replicas.length ?? 1;
    if (minIsr > replicas)
      throw new ControlError(409, `Min ISR cannot be higher than the number of replicas, which is ${replicas}.`);
    await this.#admin.alterConfigs([{ resource: TOPIC, set: { [MIN_ISR]: `${minIsr}` } }], OPTIONS);
  }

  async #usePartitions(partitions: number): Promise<void> {
    const existing = (await describePartitions(this.#admin, OPTIONS)).length;
    if (partitions > existing) await this.#admin.createPartitions({ [TOPIC.name]: partitions }, OPTIONS);
    await this.setSwitches({ partitions: partitions < existing ? partitions : null });
  }

  #simulate(change: Partial<Simulated>): void {
    try {
      this.#stack.simulate(change);
    } catch (error) {
      throw error instanceof LocalStackError ? new ControlError(409, `${error.problem}.`) : error;
    }
  }

  async #readProvider(): Promise<SaleSettings> {
    const { settings } = await readSimulator(this.#stack.endpoints.paymentSimulatorUrl ?? '', SIMULATOR_SECRET);
    return { providerLatencyMs: settings.latencyMs, providerLimit: settings.rateLimit };
  }

  async #scale(count: number): Promise<void> {
    // Workers that start together are listed in the order in which they became ready.
    const workers = this.#workers
      .all()
      .toSorted((a, b) => a.status.name.localeCompare(b.status.name, 'en', { numeric: true }));
    this.#scalingTo = count;
    this.#removed = new Set(workers.slice(count).map(({ status }) => status.name));
    for (const worker of workers.slice(0, count)) worker.start();
    await Promise.all([
      ...workers.slice(count).map((worker) => worker.stop()),
      ...Array.from({ length: count - workers.length }, this.#workers.add),
    ]).finally(() => (this.#scalingTo = null));
  }
}
