import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem, formatSeatId } from '@seatlog/booking';
import { CatalogueRepository, type LiveReservation } from '@seatlog/booking-database';
import type { SeatList, SeatListForm } from '@seatlog/contracts';
import { SeatLock, type SeatState } from '@seatlog/seat-lock';
import type { Hall } from '@seatlog/seating-plans';
import { encodeJson, type JsonText } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import type { CatalogueEntry } from './catalogue.service.ts';
import { HallCache } from './hall-cache.ts';

const symbols = { FREE: '.', HELD: 'h', SOLD: 's' } as const;
const statesBySymbol: Readonly<Record<string, SeatState['state']>> = { '.': 'FREE', h: 'HELD', s: 'SOLD' };
/** Of a list while it is built. */
const BYTES_PER_SEAT = 400;
/** Of a run and its row in a finished list. */
const BYTES_PER_RUN = 300;
/** The list of a larger hall is cached proportionally longer, because each build reads all seats from both sources. */
const SEATS_PER_CACHE_PERIOD = 5000;

/** Adjacent seats of the same price. */
type Run = Omit<SeatList['rows'][number], 'states'> & { count: number };

interface ListedHall {
  /** The seats for sale, in the order of the hall. */
  readonly runs: readonly Run[];
  list?: CachedSeatList;
}

interface CachedSeatList {
  /** Infinity while the list is built. */
  expiresAt: number;
  readonly states: Promise<SeatStates>;
  /** Each form is encoded when it is first requested, because the full one has megabytes for a stadium. */
  readonly texts: Partial<Record<SeatListForm, Promise<JsonText>>>;
  /** Of the finished texts. */
  bytes: number;
}

type SeatStates = Pick<SeatList, 'sources' | 'rows'>;

/**
 * Builds the seat list of an event: sold seats from the database, held and sold seats from the seat lock. Many buyers
 * load the same list at the same time, so its JSON text is cached briefly and concurrent requests share one build. If
 * one source fails, the list contains what the other one knows, and `sources` reports the failure.
 */
@Injectable()
export class SeatListService {
  readonly #halls = new HallCache<ListedHall>({ bytesPerSeat: BYTES_PER_SEAT, idleBytes });

  constructor(
    private readonly catalogue: CatalogueRepository,
    private readonly seatLock: SeatLock,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'SEAT_LIST_CACHE_MS'>,
  ) {}

  read(entry: CatalogueEntry, form: SeatListForm): Promise<JsonText> {
    const cached = currentList(this.#halls.get(entry.hall))?.texts[form];
    if (cached !== undefined) return cached;
    return this.#halls.use(
      entry.hall,
      () => ({ runs: toRuns(entry.hall.unpack()) }),
      (hall) => {
        hall.list = currentList(hall) ?? this.#build(entry, hall.runs);
        return (hall.list.texts[form] ??= encode(entry, hall.list, form));
      },
    );
  }

  #build(entry: CatalogueEntry, runs: readonly Run[]): CachedSeatList {
    const list: CachedSeatList = { expiresAt: Infinity, states: this.#readStates(entry, runs), texts: {}, bytes: 0 };
    const cacheMs = this.configuration.SEAT_LIST_CACHE_MS * Math.max(1, entry.prices.size / SEATS_PER_CACHE_PERIOD);
    list.states.then(
      () => (list.expiresAt = performance.now() + cacheMs),
      () => (list.expiresAt = -Infinity),
    );
    return list;
  }

  async #readStates({ event, parkedSeats }: CatalogueEntry, runs: readonly Run[]): Promise<SeatStates> {
    const seatIds = runs.flatMap(({ section, row, from, count }) =>
      Array.from({ length: count }, (_, place) =>
        formatSeatId({ eventId: event.eventId, section, row, number: from + place }),
      ),
    );
    const [locks] = await Promise.allSettled([this.seatLock.readHall(seatIds)]);
    const locked = locks.status === 'fulfilled' ? locks.value : [];
    // A seat is sold if either source says so.
    const others = seatIds.filter((_, index) => locked[index]?.state !== 'SOLD');
    const [sold] = await Promise.allSettled([this.catalogue.readLiveReservations(others)]);
    if (sold.status === 'rejected' && locks.status === 'rejected') {
      throw new BookingProblem('STATUS_UNAVAILABLE', undefined, { cause: sold.reason });
    }
    const soldSeats = sold.status === 'fulfilled' ? toSeatIds(sold.value) : new Set<string>();
    const states = seatIds
      .map((seatId, index) => symbols[stateOf(soldSeats.has(seatId), parkedSeats.has(seatId), locked[index]?.state)])
      .join('');
    let end = 0;
    return {
      sources: { database: sold.status === 'fulfilled', seatLock: locks.status === 'fulfilled' },
      rows: runs.map(({ count, ...run }) => ({ ...run, states: states.slice(end, (end += count)) })),
    };
  }
}

function currentList(hall: ListedHall | undefined): CachedSeatList | undefined {
  return hall?.list !== undefined && performance.now() < hall.list.expiresAt ? hall.list : undefined;
}

function idleBytes({ runs, list }: ListedHall): number {
  return BYTES_PER_RUN * runs.length + (list?.bytes ?? 0);
}

async function encode(entry: CatalogueEntry, list: CachedSeatList, form: SeatListForm): Promise<JsonText> {
  const text = await encodeJson(toSeatList(entry, await list.states, form));
  list.bytes += text.plain.length + text.gzip.length;
  return text;
}

function toSeatList(
  { event: { eventId, currency } }: CatalogueEntry,
  { sources, rows }: SeatStates,
  form: SeatListForm,
): SeatList {
  if (form === 'rows') return { eventId, currency, sources, rows };
  const seats = rows.flatMap(({ section, row, price, from, states }) =>
    Array.from(states, (symbol, place) => {
      const number = from + place;
      const seatId = formatSeatId({ eventId, section, row, number });
      return { seatId, section, row, number, price, state: statesBySymbol[symbol] ?? 'FREE' };
    }),
  );
  return { eventId, currency, sources, seats, rows };
}

function toRuns({ seats }: Hall): Run[] {
  const runs: Run[] = [];
  for (const { section, row, price, number } of seats.filter(({ blocked }) => !blocked)) {
    const last = runs.at(-1);
    const isAdjacent =
      last?.section === section && last.row === row && last.price === price && last.from + last.count === number;
    if (isAdjacent) last.count += 1;
    else runs.push({ section, row, price, from: number, count: 1 });
  }
  return runs;
}

function toSeatIds(reservations: readonly LiveReservation[]): ReadonlySet<string> {
  return new Set(reservations.map((reservation) => reservation.seatId));
}

function stateOf(isSold: boolean, isParked: boolean, lock: SeatState['state'] = 'FREE'): SeatState['state'] {
  if (isSold || lock === 'SOLD') return 'SOLD';
  return isParked ? 'HELD' : lock;
}
