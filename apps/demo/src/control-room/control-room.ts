/** The demo's side of the control room (L10 to L13): it runs spikes and guided experiments, and makes the changes. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type BookingDatabase,
  CancellationRepository,
  CatalogueRepository,
  openDatabase,
} from '@seatlog/booking-database';
import { type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { createQuietClient, plural, stallDatabase } from '@seatlog/load-tests';
import { ControlError } from '@seatlog/load-tests/server';
import { createPaymentGateway, type PaymentGateway } from '@seatlog/payments';
import { performanceName } from '@seatlog/seating-plans';
import { createCpuMeter } from '@seatlog/service/cpu-meter';
import type {
  ControlAction,
  ControlMark,
  ExperimentId,
  SaleSettings,
  SpikeStatus,
  StagedFacts,
  StagedSale,
} from '@seatlog/contracts';
import type { GhostBuyers } from '../ghosts/ghost-buyers.ts';
import type { StagedProcess, StagedShop } from '../staged-process.ts';
import { ExperimentRun, SPIKE_SECONDS } from './experiment-run.ts';
import { closeExperimentSales, isExperimentSale, openExperimentSale } from './experiment-sale.ts';
import { EXPERIMENTS } from './experiments.ts';
import { KeptSettings } from './kept-settings.ts';
import { LeaderFaults } from './leader-faults.ts';
import { RecordedSale } from './recorded-sale.ts';
import { ReplicaReader } from './replica-reader.ts';
import { SaleControls, type Workers } from './sale-controls.ts';
import { Spike, type SpikeRequest } from './spike.ts';
import { describeBuyers, describeOrders, withSaturation } from './spike-outcome.ts';
import { WorkerGroupReader } from './worker-group.ts';

const INTERVAL_MS = 1000;
/** Payments of lost orders change only when the reconciliation runs. */
const PAYMENT_INTERVAL_MS = 60_000;
/** The group is read for this long after the last request. */
const WATCHED_MS = 5000;
/** Starting seven workers can take longer than the console waits. The change then continues after the response. */
const RESPONSE_MS = 12_000;
const ORDERS_PER_TRANSACTION = 500;

export interface ControlledSale {
  readonly stack: StagedShop;
  readonly brokers: readonly StagedProcess[];
  readonly workers: Workers;
  readonly ghostBuyers: Pick<GhostBuyers, 'settings' | 'configure'>;
}

export class ControlRoom implements AsyncDisposable {
  readonly #sale: ControlledSale;
  readonly #kafka: KafkaClient;
  readonly #database: BookingDatabase;
  readonly #cancellations: CancellationRepository;
  readonly #catalogue: CatalogueRepository;
  readonly #controls: SaleControls;
  readonly #faults: LeaderFaults;
  readonly #record: RecordedSale;
  readonly #group: WorkerGroupReader;
  readonly #replicas: ReplicaReader;
  readonly #kept = new KeptSettings();
  readonly #closing = new AbortController();
  #spike: Spike | null = null;
  /** The busy share of the cores in each second of that spike in which buyers arrived. */
  #busyShares: number[] = [];
  #experiment: ExperimentRun | null = null;
  #settings: SaleSettings = {};
  #readAt = -Infinity;
  /** Changes run one after the other. */
  #changing: Promise<unknown> = Promise.resolve();

  constructor(sale: ControlledSale) {
    const { brokers, databaseUrl, paymentSimulatorUrl } = sale.stack.endpoints;
    const kafka = createQuietClient({ brokers, clientId: 'control-room', ...securityFromEnvironment() });
    const admin = kafka.admin();
    let gateway: Promise<PaymentGateway> | undefined;
    const payments = (): Promise<PaymentGateway> =>
      (gateway ??= createPaymentGateway({ PAYMENT_SIMULATOR_URL: paymentSimulatorUrl }, { kafka, logger: console }));
    this.#sale = sale;
    this.#kafka = kafka;
    this.#database = openDatabase({ url: databaseUrl, applicationName: 'control-room', poolSize: 2 });
    this.#cancellations = new CancellationRepository(this.#database);
    this.#catalogue = new CatalogueRepository(this.#database);
    const record = (this.#record = new RecordedSale(kafka, this.#database, payments));
    this.#controls = new SaleControls(sale.stack, admin, sale.workers, record.acks);
    this.#faults = new LeaderFaults(admin, sale.brokers, (type, text) => record.mark(type, text));
    this.#group = new WorkerGroupReader(admin, sale.workers.all);
    this.#replicas = new ReplicaReader(sale.stack.endpoints.brokerHttpUrls, sale.brokers);
    const isSelling = (): boolean => this.#spike?.status.state === 'selling';
    const isWatched = (): boolean => performance.now() - this.#readAt < WATCHED_MS;
    const absentBrokers = () => sale.brokers.flatMap(({ status }) => (status.state === 'running' ? [] : [status.name]));
    void this.#repeat(INTERVAL_MS / 2, () => record.checkTickets(isSelling()));
    void this.#repeat(INTERVAL_MS, () => record.checkLosses(isSelling(), absentBrokers()));
    void this.#repeat(INTERVAL_MS, () => record.losses.readPayments(true));
    void this.#repeat(PAYMENT_INTERVAL_MS, () => record.losses.readPayments(false));
    void this.#repeat(INTERVAL_MS / 2, async () => isWatched() && this.#group.refresh());
    void this.#repeat(INTERVAL_MS, async () => isWatched() && this.#readSettings());
    void this.#repeat(INTERVAL_MS / 2, async () => this.#showsReplicas && this.#replicas.refresh());
    void this.#repeat(INTERVAL_MS / 2, () => this.#kept.restore((settings) => this.#change(settings)));
    void Promise.allSettled([this.#readSettings(), closeExperimentSales(this.#database)]);
  }

  /** Does not wait for the services, because it matters most while they fail. */
  read(): StagedSale {
    this.#readAt = performance.now();
    return {
      ...this.#record.read(),
      brokers: this.#sale.brokers.length,
      settings: this.#settings,
      spike: this.#spike && this.#statusOf(this.#spike),
      fault: this.#faults.step,
      group: this.#group.latest,
      replicas: this.#showsReplicas ? this.#replicas.latest : null,
      experiments: EXPERIMENTS.map(({ id, title, question, brokers: needed }) => ({
        id,
        title,
        question,
        isPossible: this.#controlsBrokers(needed),
      })),
      experiment: this.#experiment?.status ?? null,
    };
  }

  readFacts(): StagedFacts {
    return { losses: this.#record.lossesByEvent(), simulated: this.#sale.stack.simulated };
  }

  hasRemoved(process: StagedProcess): boolean {
    return this.#controls.hasRemoved(process);
  }

  /** For a change that was made elsewhere, such as with a command of Docker. */
  markOnChart(type: ControlMark['type'], text: string): void {
    if (this.#spike?.isRunning === true) this.#record.mark(type, text);
  }

  async change(settings: SaleSettings): Promise<SaleSettings> {
    await this.#leaveExperiment();
    const changed = this.#change(settings, (text) => this.#record.mark('setting', text));
    return Promise.race([changed, sleep(RESPONSE_MS, { ...this.#settings, ...settings }, { ref: false })]);
  }

  async act(request: ControlAction): Promise<void> {
    if (request.action === 'stop-spike' || request.action === 'close-experiment') await this.#experiment?.stop();
    await this.#leaveExperiment();
    switch (request.action) {
      case 'start-experiment':
        return this.#startExperiment(request.experiment);
      case 'close-experiment':
        return;
      case 'start-spike':
        return this.#startSpike(request);
      case 'stop-spike':
        return this.#spike?.stop();
      case 'reset-sale':
        return this.#reset(request.eventId);
      case 'hold-followers':
        return this.#faults.holdFollowers(this.#settings.partitions);
      case 'kill-leader':
      case 'hold-and-kill':
        return this.#faults.killLeader(request.action === 'hold-and-kill', this.#settings.partitions);
    }
  }

  /** Call it before the lab stops the services. */
  async suspend(): Promise<void> {
    await this.act({ action: 'stop-spike' });
    await this.#changing;
    this.#kept.keep(await this.#controls.read());
  }

  resume(): void {
    this.#kept.release();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort();
    void this.#experiment?.stop();
    await this.#spike?.stop();
    await Promise.all([this.#kafka.close({ timeoutMs: INTERVAL_MS }), this.#database.destroy()]);
  }

  get #showsReplicas(): boolean {
    return this.#experiment?.status.id === 'acks' && this.#experiment.status.state === 'running';
  }

  #controlsBrokers(needed: number): boolean {
    return needed === 1 || this.#sale.brokers.filter(({ isManual }) => isManual !== true).length >= needed;
  }

  #statusOf({ status, buyers, leftOrdersOpen }: Spike): SpikeStatus {
    if (status.state !== 'finished' && status.state !== 'stopped') return status;
    const { accepted } = buyers;
    const counts = { accepted, ...this.#record.countsSince(status.startedAt) };
    const isOpen = counts.lost.length + counts.waiting + counts.unchecked > 0;
    const hasNoReport = status.state === 'stopped' && buyers.arrived > 0;
    const isOutdated = leftOrdersOpen || isOpen || hasNoReport;
    const outcome = isOutdated ? `${describeBuyers(buyers)} ${describeOrders(counts)}` : status.outcome;
    return { ...status, outcome: withSaturation(outcome, this.#busyShares) };
  }

  #change(settings: SaleSettings, mark: (text: string) => void = () => undefined): Promise<SaleSettings> {
    const changed = this.#changing.then(async () => {
      await this.#controls.change(settings, mark);
      // A broker can report the former value for a moment.
      return (this.#settings = { ...this.#settings, ...settings });
    });
    this.#changing = changed.catch(() => undefined);
    return changed;
  }

  /** Any other use of the controls closes the result of an experiment. */
  async #leaveExperiment(): Promise<void> {
    const experiment = this.#experiment;
    if (experiment?.status.state === 'running')
      throw new ControlError(409, 'A guided experiment has the controls. Wait for it, or stop it.');
    await experiment?.ended;
    if (this.#experiment !== experiment) return this.#leaveExperiment();
    // The bursts between its steps would flatten the visitor's own chart.
    if (experiment !== null) this.#record.clearChart();
    this.#experiment = null;
  }

  #startExperiment(id: ExperimentId): void {
    const { stack, workers, ghostBuyers } = this.#sale;
    const plan = EXPERIMENTS.find((one) => one.id === id);
    if (plan === undefined || !this.#controlsBrokers(plan.brokers))
      throw new ControlError(409, "This needs three of Seatlog's own brokers.");
    if (this.#experiment !== null) throw new ControlError(409, 'Another experiment has just started.');
    this.#requireNoSpike();
    const before = this.#settings;
    const ghosts = ghostBuyers.settings;
    const spike = { rate: plan.rate, seconds: SPIKE_SECONDS, waitingRoom: false, isGuided: true };
    ghostBuyers.configure({ perMinute: 0 });
    for (const worker of workers.all()) if (worker.status.state === 'paused') worker.resume();
    this.#spike = null;
    this.#record.forgetLosses(isExperimentSale);
    this.#record.clearChart();
    this.#experiment = new ExperimentRun(plan, {
      read: () => this.read(),
      change: (settings) => this.#change(settings),
      mark: (text) => this.#record.mark('setting', text),
      openSale: () => openExperimentSale(stack.endpoints, plan.title, spike.rate * spike.seconds),
      startSpike: (eventId) => this.#startSpike({ eventId, ...spike }),
      bypassLog: (eventWithoutLog) => this.#controls.setSwitches({ eventWithoutLog }),
      stallDatabase: () => stallDatabase(stack.endpoints.databaseUrl),
      confirmedPerSecond: (from, to) => this.#record.tickets.confirmedPerSecond(from, to),
      placedBetween: (from, to) => this.#record.tickets.placedBetween(from, to),
      holdAndKill: async () => {
        let replicas = this.#replicas.latest;
        await this.#faults.killLeader(true, plan.settings.partitions, async () => {
          await this.#replicas.refresh().catch(() => undefined);
          replicas = this.#replicas.latest;
        });
        return replicas;
      },
      cleanUp: async () => {
        if (this.#closing.signal.aborted) return;
        await this.#spike?.stop();
        this.#spike = null;
        // One at a time, so that a service that does not respond keeps only its own setting.
        const restored = Object.entries(before).map(([name, value]) => this.#change({ [name]: value }));
        const logged = this.#controls.setSwitches({ eventWithoutLog: null });
        await Promise.allSettled([...restored, logged, closeExperimentSales(this.#database)]);
        ghostBuyers.configure(ghosts);
      },
    });
  }

  async #startSpike(request: SpikeRequest): Promise<void> {
    const eventName = await this.#requireTestEvent(request.eventId);
    this.#requireNoSpike();
    await this.#controls.setSwitches({ eventWithoutQueue: request.waitingRoom ? null : request.eventId });
    this.#requireNoSpike();
    const { stack } = this.#sale;
    const readBusyShare = createCpuMeter();
    this.#busyShares = [];
    this.#spike = new Spike(stack, request, {
      addOrders: (orders) => this.#record.addOrders(orders.map((order) => ({ ...order, eventName }))),
      addSecond: (second) => {
        const busyShare = readBusyShare();
        if (second.offered > 0) this.#busyShares.push(busyShare);
        this.#record.addSecond({ ...second, isSimulated: Object.values(stack.simulated).some((ms) => ms > 0) });
      },
    });
    // An API that does not respond restarts without the switch.
    void this.#spike.ended.then(() => this.#controls.setSwitches({ eventWithoutQueue: null })).catch(() => undefined);
  }

  #requireNoSpike(): void {
    if (this.#spike?.isRunning === true) throw new ControlError(409, 'A spike is running. Wait for it, or stop it.');
  }

  /** Cancels and refunds like an operator, so that the log, the database and the provider stay in agreement. */
  async #reset(eventId: string): Promise<void> {
    const name = await this.#requireTestEvent(eventId);
    this.#requireNoSpike();
    const orderIds = await this.#cancellations.findLiveOrders(eventId);
    for (let from = 0; from < orderIds.length; from += ORDERS_PER_TRANSACTION)
      await this.#cancellations.cancelOrders(orderIds.slice(from, from + ORDERS_PER_TRANSACTION), 'OPERATOR', 'seat');
    this.#spike = null;
    // The event of an experiment is closed, so it cannot be reset itself.
    this.#record.forgetLosses((other) => other === eventId || isExperimentSale(other));
    this.#record.clearChart();
    this.#record.mark('reset', `${name} reset: ${plural(orderIds.length, 'order')} cancelled`);
  }

  /** Returns its name. */
  async #requireTestEvent(eventId: string): Promise<string> {
    const event = await this.#catalogue.readEvent(eventId);
    if (event === null) throw new ControlError(404, `There is no event ${eventId}.`);
    if (!event.test) throw new ControlError(409, `${eventId} is not a test event.`);
    return performanceName(event);
  }

  /** A change that ends meanwhile is newer than the reading. */
  async #readSettings(): Promise<void> {
    const before = this.#settings;
    const current = await this.#controls.read();
    if (this.#settings === before) this.#settings = { ...before, ...current };
  }

  /** Failures are expected, because the visitor kills the services. The next round tries again. */
  async #repeat(intervalMs: number, action: () => Promise<unknown>): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await action().catch(() => undefined);
      await sleep(intervalMs, undefined, { signal }).catch(() => undefined);
    }
  }
}
