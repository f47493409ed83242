/** Provides the shop of each sale: a new one, or the one that the cells of a run share. */
import { until } from '@seatlog/local-stack';
import type { Stack } from '@seatlog/ticketing-stack';
import type { Settings } from '../../run/plan/settings.ts';
import type { SubjectContext } from '../../run/runner/subject.ts';
import { connectTo } from './order-log.ts';
import { setSwitches } from './api-switches.ts';
import { readTour } from '../venue.ts';
import {
  createVenues,
  MAX_SEATS,
  seatsFor,
  sharesShop,
  startSaleStack,
  type Venues,
  WARM_UP_SHARE,
} from './sale-stack.ts';

/** A shared shop sells this much before its first cell, which would otherwise be the slowest. */
export const FIRST_WARM_UP = { rate: 200, seconds: 3 };

export interface SaleShop extends AsyncDisposable {
  readonly stack: Stack;
  readonly venues: Venues;
  readonly sharing: 'none' | 'first' | 'later';
  /** Gives a shared shop the settings of the sale. */
  applySettings(): Promise<void>;
}

interface Shared {
  readonly stack: Stack;
  /** One for each sale to come. */
  readonly venues: Venues[];
  workers: number;
}

export class SaleShops implements AsyncDisposable {
  readonly #context: SubjectContext;
  #shared: Shared | null = null;

  constructor(context: SubjectContext) {
    this.#context = context;
  }

  async open(settings: Settings): Promise<SaleShop> {
    const { load, cells } = this.#context.plan;
    const eventId = `sale-${Date.now().toString(36)}`;
    const needsOwnHall = load?.event !== undefined || load?.findsLimit === true;
    if (!needsOwnHall && sharesShop(cells.map((cell) => cell.settings))) return this.#openShared(eventId, settings);
    const venues = createVenues(
      eventId,
      settings,
      load,
      load?.event === undefined ? undefined : readTour(load.event, eventId, settings.dates, MAX_SEATS),
    );
    const stack = await startSaleStack(this.#context, settings, [venues]);
    const applySettings = (): Promise<void> => this.#waitForWorkers(stack, settings.workers);
    return { stack, venues, sharing: 'none', applySettings, [Symbol.asyncDispose]: () => stack.stop() };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#shared?.stack.stop();
    this.#shared = null;
  }

  async #openShared(eventId: string, settings: Settings): Promise<SaleShop> {
    const running = this.#shared;
    const isUsable = running !== null && running.venues.length > 0 && running.workers >= settings.workers;
    const shared = isUsable ? running : await this.#startShared(eventId, settings);
    const { stack } = shared;
    const applySettings = async (): Promise<void> => {
      const surplus = Array.from({ length: shared.workers - settings.workers }, (_, index) => shared.workers - index);
      await Promise.all(surplus.flatMap((number) => stack.processes.get(`reservation-worker-${number}`)?.stop() ?? []));
      shared.workers = settings.workers;
      await this.#waitForWorkers(stack, settings.workers);
      stack.simulate({ replicaDistanceMs: settings['replica-distance'] });
      const { acks, partitions } = settings;
      await setSwitches(stack.endpoints, { acks, partitions, key: settings.key === 'event' ? 'event' : 'seat' });
    };
    // The work begins with the measurement.
    stack.simulate({ workPerSeatMs: 0 });
    const venues = shared.venues.shift() as Venues;
    return {
      stack,
      venues,
      sharing: isUsable ? 'later' : 'first',
      applySettings,
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }

  async #startShared(eventId: string, settings: Settings): Promise<Shared> {
    await this[Symbol.asyncDispose]();
    const { cells, order } = this.#context.plan;
    const most = (name: 'partitions' | 'rate' | 'work-per-seat'): number =>
      Math.max(...cells.map((cell) => Number(cell.settings[name])));
    const largest = {
      ...settings,
      key: 'seat',
      partitions: most('partitions'),
      rate: most('rate'),
      'work-per-seat': most('work-per-seat'),
    } as const;
    const seats = settings.seats || seatsFor(largest, settings.seconds);
    const venues = order
      .filter(({ round }) => round === 1)
      .map((_, index) => {
        // The size of the hall for the warm-up is for a share of the rate.
        const firstSeconds = (FIRST_WARM_UP.rate * FIRST_WARM_UP.seconds) / (WARM_UP_SHARE * largest.rate);
        const warmUp = settings['warm-up'] + (index === 0 ? firstSeconds : 0);
        return createVenues(`${eventId}-${index + 1}`, { ...largest, seats, 'warm-up': warmUp });
      });
    // Without static membership, a worker that stops hands its partitions over at once.
    const stack = await startSaleStack(this.#context, largest, venues, { GROUP_INSTANCE_ID: '' });
    return (this.#shared = { stack, venues, workers: settings.workers });
  }

  /** A rebalance must not fall into the measurement. */
  async #waitForWorkers({ endpoints: { brokers } }: Stack, workers: number): Promise<void> {
    await using client = connectTo(brokers);
    const haveJoined = async (): Promise<boolean> => {
      const [group] = await client.admin().describeGroups(['db-writer']);
      return group?.state === 'Stable' && group.members.length === workers;
    };
    await until('all workers have their partitions', haveJoined, { signal: this.#context.signal });
  }
}
