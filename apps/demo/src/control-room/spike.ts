import { spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type AcceptedOrder, labDirectory, type LabEvent, type LoadResult } from '@seatlog/load-tests';
import { programFile } from '@seatlog/local-stack';
import { commandLine } from '@seatlog/runtime';
import type { SpikeSecond, SpikeStatus } from '@seatlog/contracts';
import { FileTail } from '../logs/file-tail.ts';
import type { StagedShop } from '../staged-process.ts';
import type { BuyerCounts } from './spike-outcome.ts';

/** Each buyer takes one seat at once, so that accepted orders follow the offered ones, and an order is one record. */
const BUYERS = ['--think', '0', '--mix', 'pairs=0,best=1,leaving=0'];
/** These send the order alone, instead of the five requests of the page. They leave the CPU time to the shop. */
const DIRECT_BUYERS = ['--profile', 'constant', '--mix', 'pairs=0'];
/** The full audit would also report what earlier experiments have lost. */
const CHECK = ['--check', 'outside', '--settle', '10s'];
const MAX_ERROR_LENGTH = 2000;

export interface SpikeRequest
  extends Pick<SpikeStatus, 'eventId' | 'rate' | 'seconds' | 'waitingRoom' | 'ownConnections'> {
  /**
   * Whether it belongs to a guided experiment. Its buyers skip the page, so they can neither queue nor retry. It leaves
   * no run in the lab, because the experiment stops it and has the result.
   */
  readonly isGuided?: boolean;
}

export interface SpikeOrder extends Pick<AcceptedOrder, 'orderId' | 'acceptedAt' | 'seatIds'> {
  readonly eventId: string;
  readonly eventName: string;
  readonly orderedAt?: number;
}

interface Listener {
  addSecond(second: SpikeSecond): void;
  addOrders(orders: readonly Omit<SpikeOrder, 'eventName'>[]): void;
}

type OutputLine = LabEvent | (LoadResult & { readonly type?: undefined });

/** Only the buyers of the page can wait for their turn. */
function buyersOf({ isGuided, ownConnections, waitingRoom }: SpikeRequest): readonly string[] {
  if (ownConnections === true) return ['--crowd', ...(waitingRoom ? ['--profile', 'page', ...BUYERS] : [])];
  return isGuided === true ? DIRECT_BUYERS : BUYERS;
}

/** A run of `seatlog load` against the demo itself (L11). */
export class Spike {
  status: SpikeStatus;
  /** Whether its report has orders without a decision, so that its verdict can become untrue. */
  leftOrdersOpen = false;
  readonly ended: Promise<void>;
  readonly #listener: Listener;
  readonly #results: string;
  readonly #stopping = new AbortController();
  readonly #seen = new Set<string>();
  #orders: FileTail | null = null;
  #arrived = 0;
  #turnedAway: number | null = null;

  constructor({ endpoints, dataDirectory }: StagedShop, request: SpikeRequest, listener: Listener) {
    const { bookingApiUrl, operatorSecret } = endpoints;
    const { eventId, rate, seconds, waitingRoom, ownConnections = false, isGuided = false } = request;
    this.#listener = listener;
    this.#results = isGuided ? join(dataDirectory, 'guided-experiment') : labDirectory();
    const load = ['--target', bookingApiUrl, `--event=${eventId}`, '--rate', `${rate}`, '--seconds', `${seconds}`];
    const args = [...load, ...buyersOf(request), ...CHECK];
    const command = commandLine('load', args);
    this.status = {
      state: 'starting',
      startedAt: Date.now(),
      eventId,
      rate,
      seconds,
      waitingRoom,
      ownConnections,
      command,
      run: null,
      outcome: null,
    };
    const output = ['--json', '--results', this.#results];
    const child = spawn(process.execPath, [programFile('seatlog'), 'load', ...args, ...output], {
      // Without the folder, the load test would know this shop only as long as no other demo has started after it.
      env: { ...process.env, OPERATOR_SECRET: operatorSecret, STAGE_FOLDER: dataDirectory },
      stdio: ['ignore', 'pipe', 'pipe'],
      signal: this.#stopping.signal,
    });
    let errors = '';
    const noteError = (text: unknown): void => void (errors = `${errors}${String(text)}`.slice(-MAX_ERROR_LENGTH));
    child.on('error', noteError).stderr.on('data', noteError);
    createInterface(child.stdout).on('line', (line) => {
      if (line.startsWith('{') && line.endsWith('}')) this.#handle(JSON.parse(line) as OutputLine);
    });
    child.once('close', () => {
      this.#readOrders();
      const outcome = /^error: (.*)/m.exec(errors)?.[1] ?? errors.trim().split('\n').at(-1) ?? null;
      if (this.isRunning)
        this.#update(this.#stopping.signal.aborted ? { state: 'stopped' } : { state: 'failed', outcome });
    });
    this.ended = new Promise((resolve) => child.once('close', resolve)).then(async () => {
      if (isGuided) await rm(this.#results, { recursive: true, force: true }).catch(() => undefined);
    });
  }

  get buyers(): BuyerCounts {
    return { arrived: this.#arrived, accepted: this.#seen.size, turnedAway: this.#turnedAway };
  }

  get isRunning(): boolean {
    return ['starting', 'selling', 'checking'].includes(this.status.state);
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return this.ended;
  }

  #handle(line: OutputLine): void {
    if (line.type === undefined) {
      const { buyers: arrived = this.#arrived, lateRejections = 0 } = line.figures;
      this.leftOrdersOpen = line.orders.accepted > (line.orders.confirmed ?? 0) + lateRejections;
      this.#arrived = arrived;
      if (this.#stopping.signal.aborted) return;
      this.#turnedAway = line.buyers && line.buyers.turnedAway - lateRejections;
      this.#update({ state: 'finished', outcome: line.verdict.join(' ') });
    } else if (line.type === 'planned') {
      this.#orders = new FileTail(join(this.#results, line.run, 'orders.jsonl'));
      this.#update({ run: line.run });
    } else if (line.type === 'progress') {
      if (line.phase === 'selling') this.#update({ state: 'selling' });
      if (line.phase === 'checking' && this.status.state === 'selling') this.#update({ state: 'checking' });
    } else if (line.type === 'second') {
      const { at, offered, acked: accepted, p50Ms = null, p99Ms, failures = {}, verdict } = line;
      this.#arrived += offered;
      this.#update({ verdict });
      this.#readOrders();
      this.#listener.addSecond({ at: Date.parse(at), offered, accepted, p50Ms, p99Ms, failures });
    }
  }

  #readOrders(): void {
    const { eventId } = this.status;
    // The check rewrites the file, perhaps before the last second has arrived here.
    const orders = (this.#orders?.read() ?? [])
      .filter((text) => /^\{"orderId".*\}$/.test(text))
      .map((text) => ({ ...(JSON.parse(text) as AcceptedOrder), eventId }))
      .filter(({ orderId }) => !this.#seen.has(orderId));
    for (const { orderId } of orders) this.#seen.add(orderId);
    this.#listener.addOrders(orders);
  }

  #update(change: Partial<SpikeStatus>): void {
    this.status = { ...this.status, ...change };
  }
}
