/** Injects the faults of a sale. Also restarts processes that users kill, so that they can see whether data is lost. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { reservationEvents } from '@seatlog/booking';
import { FaultTarget, NamedFaults } from '../../faults/index.ts';
import { ANY_CLIENT, supervise, type SupervisedProcess, until } from '@seatlog/local-stack';
import type { ServiceEndpoints, Stack, StackEndpoints } from '@seatlog/ticketing-stack';
import { configureSimulator } from '@seatlog/payments';
import { Redis } from 'ioredis';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { FaultRecord } from '../../run/run-folder/attempt.ts';
import type { FaultSpan } from '../../run/run-folder/sale-facts.ts';
import { overlap, type Span } from '../measures/broker-outages.ts';
import type { SeenEvent } from '../measures/measured-sale.ts';
import { buyersBeforeFault, instanceNames, type SaleFault, saleFaults, victimOf } from './sale-faults.ts';
import { STALL_MS, stallDatabase } from './stall-database.ts';

/** How long the faults `stop-postgres` and `provider-outage` last. */
const STOPPED_MS = 2000;
/** Lets a restarted process get back to work before it is killed again. */
const MIN_UPTIME_MS = 1000;
/** How long a process that was killed without a time is watched for a sign of life. */
const PROBE_MS = 500;

interface Injected extends Span {
  readonly fault: SaleFault;
}

interface Victims extends Pick<Stack, 'processes' | 'cluster'> {
  readonly endpoints: ServiceEndpoints & Pick<StackEndpoints, 'paymentSimulatorUrl'>;
}

export class FaultInjector implements Disposable {
  onMessage: (message: string) => void = () => undefined;
  beforeWorkerDies = (): Promise<void> => Promise.resolve();
  /** Returns whether a process shows a sign of life before the signal aborts, although it is paused or killed. */
  isAlive = (_name: string, _signal: AbortSignal): Promise<boolean> => Promise.resolve(false);
  /** Call it with the number of fans who have bought so far. */
  onBought: (fans: number) => void = () => undefined;
  readonly problems: string[] = [];
  /** For the timeline. */
  readonly events: SeenEvent[] = [];
  readonly #stack: Victims;
  readonly #settings: Settings;
  readonly #faults: readonly SaleFault[];
  #processes: readonly SupervisedProcess[] = [];
  readonly #injected: Injected[] = [];
  readonly #target: FaultTarget | null;
  readonly #stopping = new AbortController();

  /** Without a `topic`, brokers can fail only by their names. */
  constructor(stack: Victims, settings: Settings, topic: string | null = reservationEvents.name) {
    this.#stack = stack;
    this.#settings = settings;
    this.#faults = saleFaults(settings);
    this.#target =
      stack.cluster === null || topic === null
        ? null
        : new FaultTarget(stack.cluster, {
            topic,
            sessionTimeoutMs: settings['session-timeout'],
            producers: settings.service === undefined ? instanceNames('booking-api', settings.apis) : [ANY_CLIENT],
            print: this.#print,
            reportProblem: (problem) => this.problems.push(problem),
          });
  }

  /** Of the processes that are running, by name. */
  pids(): (readonly [string, number])[] {
    return [...this.#stack.processes].flatMap(([name, { isRunning, pid }]) => (isRunning ? [[name, pid]] : []));
  }

  /** From now on, restarts the processes that are running if they end. */
  supervise(): void {
    // The faults of brokers decide when these restart.
    const hasBrokerFaults = this.#faults.some(({ type }) => type === 'broker');
    const running = [...this.#stack.processes].filter(
      ([name, { isRunning }]) => isRunning && !(hasBrokerFaults && name.startsWith('broker-')),
    );
    this.#processes = supervise({ processes: new Map(running) }, this.#stopping.signal, this.#print);
  }

  /**
   * Resolves when everything runs again. Faults of different processes may overlap; those of one process do not. If the
   * first fault waits for the middle of a sale of `seats`, the others keep their distances. A fault that is due after the
   * arrivals is left out if the sale has `ended` by then.
   */
  async run(seed: number, ended: Promise<unknown>, seats: number): Promise<FaultRecord | null> {
    const [first] = this.#faults;
    if (first === undefined) return null;
    const startedAt = performance.now();
    const half = buyersBeforeFault(this.#settings, seats);
    if (half !== undefined)
      await Promise.race([
        ended,
        new Promise<void>((resolve) => (this.onBought = (fans) => fans >= half && resolve())),
      ]);
    const shiftMs = half === undefined ? 0 : performance.now() - startedAt - first.atMs;
    const elapsedMs = (): number => performance.now() - startedAt - shiftMs;
    const durationMs = this.#settings.seconds * 1000;
    const brokers = this.#target && new NamedFaults(this.#target, seed);
    const killed: string[] = [];
    const missed: SaleFault[] = [];
    const injectInOrder = async (faults: readonly SaleFault[]): Promise<void> => {
      for (const [index, fault] of faults.entries()) {
        const needsUptime = index > 0 && fault.type !== 'broker';
        const due = this.#sleep(Math.max(fault.atMs - elapsedMs(), needsUptime ? MIN_UPTIME_MS : 0));
        const isAfterArrivals = fault.atMs >= durationMs;
        const hasEnded = await Promise.race([due.then(() => false), ended.then(() => true)]);
        if (hasEnded && (fault.isRepetition || isAfterArrivals)) {
          if (isAfterArrivals) missed.push(fault);
          return this.#print('the load has ended before the remaining faults');
        }
        await due;
        if (fault.type === 'kill' && fault.process.startsWith('reservation-worker')) await this.beforeWorkerDies();
        const from = steadyNow();
        if (fault.type === 'broker') {
          await brokers?.inject(fault.fault);
          if (fault.fault.type === 'slow-followers' && fault === faults.at(-1)) await ended;
        } else {
          if (fault.type === 'flush') await this.#flushRedis();
          else if (fault.type === 'stall') await this.#stallDatabase();
          else if (fault.type === 'outage') await this.#interruptProvider();
          else if (fault.type === 'pause') await this.#pause(fault.process, fault.forMs ?? 0);
          else await this.#restart(fault.process, fault.type, fault.forMs);
          killed.push(fault.process);
        }
        this.#injected.push({ fault, from, to: steadyNow() });
      }
    };
    const byProcess = Map.groupBy(this.#faults, (fault) => (fault.type === 'broker' ? fault.type : fault.process));
    await Promise.all([...byProcess.values()].map(injectInOrder));
    const effects = (await brokers?.repair()) ?? { killed: [], leaderlessMs: null, wasController: false };
    const times = { atMs: first.atMs + shiftMs, wholeMs: Math.max(0, elapsedMs() - first.atMs) };
    const noEffect = missed[0] && { noEffect: `it was due at ${missed[0].atMs / 1000} s, after the end of the sale` };
    const facts = { ...times, ...effects, ...noEffect, lostQuorum: this.#hasTakenQuorum() };
    return { name: this.#settings.fault, ...facts, killed: [...killed, ...effects.killed] };
  }

  /** For a check after the sale. What it does to these processes is no fault of the sale, so the timeline does not show it. */
  processes(names: readonly string[]): SupervisedProcess[] {
    return names.map((name) => this.#processNamed(name));
  }

  /** `beganAt` is the time of the first buyer. */
  spansSince(beganAt: number): FaultSpan[] {
    const since = (at: number): number => Math.round(Math.max(0, at - beganAt));
    return this.#injected
      .map(({ fault: { name }, from, to }) => ({ name, fromMs: since(from), toMs: since(to) }))
      .sort((a, b) => a.fromMs - b.fromMs);
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
    this.#target?.[Symbol.dispose]();
  }

  readonly #print = (line: string): void => {
    this.events.push({ type: 'fault', from: steadyNow(), text: line.trim() });
    this.onMessage(line.trim());
  };

  /** The brokers are also the controllers, unless a fault needs a separate one. */
  #hasTakenQuorum(): boolean {
    const ofBrokers = this.#injected.filter(({ fault }) => victimOf(fault) === 'broker');
    const has = (name: string): boolean => ofBrokers.some(({ fault }) => fault.name === name);
    if (this.#target?.nodes.some(({ name }) => name.startsWith('controller-'))) return has('kill-controller');
    const named = ofBrokers.filter(({ fault }) => fault.type !== 'broker');
    return has('kill-two') || named.some((one) => named.some((other) => other !== one && overlap(one, other)));
  }

  #processNamed(name: string): SupervisedProcess {
    const found = this.#processes.find(({ status }) => status.name === name);
    if (found === undefined) throw new Error(`${name} is not a supervised process`);
    return found;
  }

  /** PostgreSQL serves each connection in a child process, which would go on without its parent. */
  async #pause(name: string, ms: number): Promise<void> {
    const paused = this.#processNamed(name);
    const signalChildren = (signal: string): void => {
      const { error } = name === 'postgres' ? spawnSync('pkill', [signal, '-P', String(paused.status.pid)]) : {};
      if (error) throw new Error(`Pausing PostgreSQL needs the program pkill: ${error.message}`);
    };
    this.#print(`pause ${name}`);
    paused.pause();
    if (paused.status.state !== 'paused') this.problems.push(`The pause did not reach ${name}, which was not running.`);
    try {
      signalChildren('-STOP');
      await this.#keepAway(name, ms);
    } finally {
      paused.resume();
      signalChildren('-CONT');
    }
    this.#print(`resume ${name}`);
  }

  async #restart(name: string, how: 'kill' | 'stop', downMs = how === 'stop' ? STOPPED_MS : 0): Promise<void> {
    const process = this.#processNamed(name);
    this.#print(`${how} ${name}`);
    await process[how]();
    await this.#keepAway(name, downMs);
    process.start();
    await until(`${name} runs again`, () => process.status.state === 'running', { signal: this.#stopping.signal });
  }

  async #keepAway(name: string, ms: number): Promise<void> {
    const [isAlive] = await Promise.all([
      this.isAlive(name, AbortSignal.timeout(Math.ceil(ms) || PROBE_MS)),
      this.#sleep(ms),
    ]);
    if (isAlive)
      this.problems.push(
        `The fault did not reach ${name}, which went on working. No signal reaches what a daemon starts, as with docker run.`,
      );
  }

  async #stallDatabase(): Promise<void> {
    const isShop = this.#settings.service === undefined;
    this.#print(`PostgreSQL stores ${isShop ? 'no reservation' : 'nothing'} for ${STALL_MS / 1000} s`);
    await stallDatabase(this.#stack.endpoints.databaseUrl, isShop ? undefined : '%');
  }

  async #flushRedis(): Promise<void> {
    this.#print('FLUSHALL in Redis');
    const redis = new Redis(this.#stack.endpoints.redisUrl).on('error', () => undefined);
    await redis.flushall().finally(() => redis.disconnect());
  }

  async #interruptProvider(): Promise<void> {
    this.#print('the payment provider responds with 503');
    const url = this.#stack.endpoints.paymentSimulatorUrl ?? '';
    await configureSimulator(url, { outage: true });
    await this.#sleep(STOPPED_MS);
    await configureSimulator(url, { outage: false });
  }

  #sleep(ms: number): Promise<void> {
    return sleep(Math.max(0, ms), undefined, { signal: this.#stopping.signal });
  }
}
