/** Asks a running shop whether its events may be load-tested. Throws an error that says why not. */
import { type BookingApi, type ListedRow, seatIdsIn } from '@seatlog/shop-client';
import { explain, reasonOf } from '../outcomes/failures.ts';

const MAX_NAMED_EVENTS = 5;

interface ListedEvent {
  readonly eventId: string;
  readonly test?: unknown;
  readonly saleStartsAt?: string | null;
}

interface TestEvent {
  readonly free: readonly string[];
  /** Held or sold. */
  readonly taken: readonly string[];
  /** Undefined if the sale had opened when the events were listed. */
  readonly saleStartsAt: number | undefined;
}

/** Returns the seats of all events, in their order. */
export async function openTestEvents(api: BookingApi, target: string, eventIds: readonly string[]): Promise<TestEvent> {
  const events = await listEvents(api, target);
  const now = Date.now();
  const first = await openTestEvent(api, events, eventIds[0], now);
  const later = await Array.fromAsync(eventIds.slice(1), async (eventId) => {
    const event = await openTestEvent(api, events, eventId, now);
    if (event.saleStartsAt === first.saleStartsAt) return event;
    throw new Error(
      `The sales of ${eventIds[0]} and ${eventId} open at different times. Give them the same saleStartsAt.`,
    );
  });
  const all = [first, ...later];
  return { ...first, free: all.flatMap(({ free }) => free), taken: all.flatMap(({ taken }) => taken) };
}

async function listEvents(api: BookingApi, target: string): Promise<readonly ListedEvent[]> {
  const response = await api.events();
  const events: unknown = response.body;
  if (response.status === null || response.status >= 500)
    throw new Error(`Cannot reach a shop at ${target}: ${explain(reasonOf(response) ?? '', response)}.`);
  if (response.location !== undefined) {
    const address = URL.parse(response.location, `${target}/events`)?.href.replace(/\/events\/?$/, '');
    throw new Error(`${target} redirects to ${address}. If that is the shop, use it as the --target.`);
  }
  if (response.status !== 200 || !Array.isArray(events)) {
    const problem = `GET ${target}/events returned ${response.status === 200 ? 'no list of events' : `status ${response.status}`}`;
    throw new Error(
      `There is no shop at this URL: ${problem}. Use the address of the shop's front page, or a --driver for another service.`,
    );
  }
  return events as readonly ListedEvent[];
}

async function openTestEvent(
  api: BookingApi,
  events: readonly ListedEvent[],
  eventId: string | undefined,
  now: number,
): Promise<TestEvent> {
  const event = events.find((one) => one.eventId === eventId);
  const tests = events.flatMap((one) => (one.test === true ? one.eventId : []));
  const choices =
    tests.length === 0 ? 'It has no test event.' : `Its test events: ${tests.slice(0, MAX_NAMED_EVENTS).join(', ')}.`;
  if (eventId === undefined) throw new Error(`Choose an event of the shop with --event. ${choices}`);
  if (event === undefined) throw new Error(`The shop has no event "${eventId}" on sale. ${choices}`);
  if (event.test === undefined)
    throw new Error(`The shop is too old to say whether ${eventId} is a test event. Upgrade it.`);
  if (event.test !== true) {
    throw new Error(
      `${eventId} is not a test event, and a load test buys real seats. Apply a copy of its file with another id and "test: true".`,
    );
  }
  const seats = await api.seats(eventId);
  if (seats.status !== 200)
    throw new Error(`The seats of ${eventId} cannot be read: ${explain(reasonOf(seats) ?? '', seats)}.`);
  const rows = seats.body['rows'] as readonly ListedRow[];
  const free = seatIdsIn(eventId, rows, '.');
  const taken = [...seatIdsIn(eventId, rows, 'h'), ...seatIdsIn(eventId, rows, 's')];
  if (free.length === 0) throw new Error(`${eventId} is sold out: it has no free seat. Use another test event.`);
  const saleStartsAt = Date.parse(event.saleStartsAt ?? '');
  return { free, taken, saleStartsAt: saleStartsAt > now ? saleStartsAt : undefined };
}
