import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  type OnApplicationBootstrap,
  ServiceUnavailableException,
} from '@nestjs/common';
import type { SeatSale } from '@seatlog/booking-database';
import { abortable, peerTimeout } from '@seatlog/runtime';
import { BackgroundLoop, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import {
  type HallChange,
  type HallProgress,
  type HallSnapshot,
  type HallSummary,
  type Sale,
  type SeatingPlan,
  seatIdsOf,
} from '@seatlog/contracts';
import { EventSourceParserStream } from 'eventsource-parser/stream';
import type { Configuration } from '../configuration.ts';

const RETRY_MS = 1000;
const TIMEOUT_MS = 5000;
/** The console follows at most this many halls, and no further one after this many seats (E24). */
const MAX_FOLLOWED = { halls: 10, seats: 200_000 };
const CONNECT_MS = 2000;
/** An event that an operator has looked at ranks above all others for this long. */
const VIEWED_MS = 60_000;
/** A followed hall keeps its place for this long after a change. Otherwise each sale of a season would open a stream. */
const KEPT_MS = 30_000;
const MAX_CHANGES_PER_SEAT = 8;
/** Changes are remembered for the seats that changed last. The journeys of older orders lack the seat map's time. */
const MAX_CHANGED_SEATS = 20_000;

export interface KnownSeats {
  get(seatId: string): Pick<SeatSale, 'isSold' | 'ageMs'> | undefined;
}

interface SeatChange {
  readonly at: number;
  readonly isSold: boolean;
}

/** Times are by `performance.now()`, and 0 means never. */
interface ListedHall extends HallSummary {
  /** When its counts have last changed. */
  readonly changedAt: number;
  viewedAt: number;
}

interface Following {
  readonly ending: AbortController;
  /** Resolves with the first snapshot, or when the stream fails. */
  readonly responded: PromiseWithResolvers<void>;
}

/**
 * Follows the seat maps of the events that were viewed or had buyers last, and remembers when each seat was shown as sold
 * or as available again.
 */
@Injectable()
export class SeatMapService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  #listed: ReadonlyMap<string, ListedHall> = new Map();
  readonly #followed = new Map<string, Following>();
  /** The latest changes by seat id, oldest first. */
  readonly #changes = new Map<string, SeatChange[]>();
  /** The current state by event id and seat id. Only contains halls whose stream is connected. */
  readonly #halls = new Map<string, Map<string, SeatChange>>();
  #building: HallProgress | null = null;
  #rebuildRequestedAt: number | null = null;
  #rebuilt: Sale['rebuilt'] = null;

  constructor(
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CONSOLE_KEY' | 'MAP_URL'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    if (this.configuration.MAP_URL === undefined) return;
    this.#loop.start({
      name: 'seat map',
      run: async (_signal, round) => {
        await this.#listHalls();
        this.#followActive();
        for (const eventId of this.#followed.keys())
          if (!this.#halls.has(eventId)) round.waitFor(`the seat map of ${eventId}`);
        return this.#halls.size > 0 && this.#halls.size === this.#followed.size ? 'idle' : undefined;
      },
      pauseMs: RETRY_MS,
      minPauseMs: RETRY_MS,
      // The back office shows that the seat map is not available.
      onError: () => {},
    });
  }

  beforeApplicationShutdown(): void {
    void this.#loop.stop();
  }

  /** Returns when the last of these seats changed after `since`, or null if one of them has not changed yet. */
  changedAt(seatIds: readonly string[], isSold: boolean, since: number): number | null {
    const times = seatIds.map(
      (seatId) => this.#changes.get(seatId)?.find((change) => change.isSold === isSold && change.at >= since)?.at,
    );
    return times.reduce<number | null>(
      (latest, at) => (latest === null || at === undefined ? null : Math.max(latest, at)),
      0,
    );
  }

  get building(): HallProgress | null {
    return this.#building;
  }

  get rebuilt(): Sale['rebuilt'] {
    return this.#rebuilt;
  }

  /** Returns null while the seat map is being built. Throws if it is not available. */
  async seatsOf(eventId: string): Promise<KnownSeats | null> {
    await this.#view(eventId);
    if (this.#building !== null) return null;
    const hall = this.#halls.get(eventId);
    if (hall === undefined) {
      this.#loop.wake();
      throw new Error(`There is no seat map of ${eventId} at ${this.configuration.MAP_URL ?? 'MAP_URL'}`);
    }
    const now = Date.now();
    return {
      get(seatId) {
        const change = hall.get(seatId);
        return change && { isSold: change.isSold, ageMs: now - change.at };
      },
    };
  }

  /** Makes the seat projector discard its state and read the topics from the start. */
  async rebuild(): Promise<void> {
    const request = { method: 'POST', headers: { authorization: `Bearer ${this.configuration.CONSOLE_KEY}` } };
    this.#rebuildRequestedAt = Date.now();
    await this.#fetch('/halls/rebuild', peerTimeout(TIMEOUT_MS), request).catch((cause: unknown) => {
      this.#rebuildRequestedAt = null;
      const hint = 'Check that seat-projector is running, with the same CONSOLE_KEY as the console.';
      throw new ServiceUnavailableException(`The seat map was not rebuilt. ${hint}`, { cause });
    });
  }

  async #view(eventId: string): Promise<void> {
    const listed = this.#listed.get(eventId);
    if (listed === undefined) return;
    listed.viewedAt = performance.now();
    if (this.#followed.has(eventId)) return;
    this.#followActive();
    const responded = this.#followed.get(eventId)?.responded.promise ?? Promise.resolve();
    // The caller reports that the seat map is missing.
    await abortable(responded, peerTimeout(CONNECT_MS)).catch(() => {});
  }

  async #listHalls(): Promise<void> {
    const now = this.#listed.size === 0 ? 0 : performance.now();
    const halls = (await this.#get<readonly HallSummary[]>('/halls')).map((hall): [string, ListedHall] => {
      const known = this.#listed.get(hall.eventId);
      const isSame = known?.counts.sold === hall.counts.sold && known.counts.held === hall.counts.held;
      return [hall.eventId, { ...hall, changedAt: isSame ? known.changedAt : now, viewedAt: known?.viewedAt ?? 0 }];
    });
    this.#listed = new Map(halls);
  }

  #followActive(): void {
    const viewedSince = performance.now() - VIEWED_MS;
    const viewOf = ({ viewedAt }: ListedHall): number => Math.max(viewedAt, viewedSince);
    const changeOf = ({ eventId, changedAt }: ListedHall): number =>
      changedAt + (changedAt > 0 && this.#followed.has(eventId) ? KEPT_MS : 0);
    const ranked = [...this.#listed.values()].sort((a, b) => viewOf(b) - viewOf(a) || changeOf(b) - changeOf(a));
    const wanted = new Set<string>();
    let seats = 0;
    for (const { eventId, counts } of ranked) {
      if (wanted.size >= MAX_FOLLOWED.halls || seats > MAX_FOLLOWED.seats) break;
      wanted.add(eventId);
      seats += counts.free + counts.held + counts.sold;
    }
    for (const [eventId, { ending }] of this.#followed) if (!wanted.has(eventId)) ending.abort();
    for (const eventId of wanted) if (!this.#followed.has(eventId)) this.#startFollowing(eventId);
  }

  #startFollowing(eventId: string): void {
    const following: Following = { ending: new AbortController(), responded: Promise.withResolvers() };
    this.#followed.set(eventId, following);
    const ended = AbortSignal.any([this.#loop.signal, following.ending.signal]);
    void this.#follow(eventId, ended, following.responded.resolve).catch((error: unknown) => {
      following.responded.resolve();
      this.#followed.delete(eventId);
      this.#halls.delete(eventId);
      this.#building = null;
      this.#loop.wake();
      if (!ended.aborted) this.logger.warn({ error, eventId }, 'lost the seat map, connecting again');
    });
  }

  /** Reads until the connection is lost, and then rejects. */
  async #follow(eventId: string, signal: AbortSignal, onSnapshot: () => void): Promise<never> {
    const path = `/halls/${encodeURIComponent(eventId)}`;
    const { body } = await this.#fetch(`${path}/stream`, signal);
    if (body === null) throw new Error('the seat map has no content');
    const events = body.pipeThrough(new TextDecoderStream()).pipeThrough(new EventSourceParserStream());
    let seatIds: readonly string[] = [];
    for await (const { event, data } of events) {
      if (event === 'building') this.#building = JSON.parse(data) as HallProgress;
      if (event === 'change') this.#record(eventId, JSON.parse(data) as HallChange, seatIds);
      if (event !== 'snapshot') continue;
      // A new plan begins with a snapshot.
      seatIds = seatIdsOf(await this.#get<SeatingPlan>(path));
      const { at, states } = JSON.parse(data) as HallSnapshot;
      for (const [position, seatId] of seatIds.entries())
        this.#update(eventId, seatId, { at, isSold: states[position] === 's' });
      this.#finishBuilding();
      onSnapshot();
    }
    throw new Error('the stream has ended');
  }

  #finishBuilding(): void {
    const at = Date.now();
    if (this.#building !== null && this.#rebuildRequestedAt !== null) {
      this.#rebuilt = { at, records: this.#building.of, tookMs: at - this.#rebuildRequestedAt };
      this.#rebuildRequestedAt = null;
    }
    this.#building = null;
  }

  #record(eventId: string, { at, seats }: HallChange, seatIds: readonly string[]): void {
    for (const [position, state] of seats) {
      const seatId = seatIds[position];
      if (seatId === undefined) continue;
      const change = { at, isSold: state === 's' };
      const changes = [...(this.#changes.get(seatId) ?? []), change].slice(-MAX_CHANGES_PER_SEAT);
      this.#changes.delete(seatId);
      this.#changes.set(seatId, changes);
      this.#update(eventId, seatId, change);
    }
    const excess = Math.max(0, this.#changes.size - MAX_CHANGED_SEATS);
    for (const seatId of this.#changes.keys().take(excess)) this.#changes.delete(seatId);
  }

  #update(eventId: string, seatId: string, change: SeatChange): void {
    const hall = this.#halls.getOrInsertComputed(eventId, () => new Map<string, SeatChange>());
    if ((hall.get(seatId)?.isSold ?? false) !== change.isSold) hall.set(seatId, change);
  }

  async #get<T>(path: string): Promise<T> {
    const signal = AbortSignal.any([this.#loop.signal, peerTimeout(TIMEOUT_MS)]);
    return (await this.#fetch(path, signal)).json() as Promise<T>;
  }

  async #fetch(path: string, signal: AbortSignal, request: RequestInit = {}): Promise<Response> {
    const response = await fetch(new URL(path, this.configuration.MAP_URL), { ...request, signal });
    if (!response.ok) throw new Error(`the seat map responded with ${response.status}`);
    return response;
  }
}
