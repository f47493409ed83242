/** Asks a running shop whether its events may be load-tested. Throws an error that says why not. */
import { type BookingApi, type ListedRow, seatIdsIn } from '@seatlog/shop-client';
import { explain, reasonOf } from '../outcomes/failures.ts';

const MAX_NAMED_EVENTS = 5;

interface ListedEvent {
  readonly eventId: string;
  readonly test?: unknown;
  readonly saleStartsAt?: string | null;
}

interface TestEvents {
  /** Of all events, in their order. */
  readonly free: string[];
  /** Held or sold. */
  readonly taken: string[];
  /** Undefined if the sale had opened when the events were listed. */
  readonly saleStartsAt: number | undefined;
}

export async function openTestEvents(
  api: BookingApi,
  target: string,
  eventIds: readonly string[],
): Promise<TestEvents> {
  const events = await listEvents(api, target);
  const now = Date.now();
  const tests = events.filter(({ test }) => test === true).map(({ eventId }) => eventId);
  const choices =
    tests.length === 0 ? 'It has no test event.' : `Its test events: ${tests.slice(0, MAX_NAMED_EVENTS).join(', ')}.`;
  if (eventIds.length === 0) throw new Error(`Choose an event of the shop with --event. ${choices}`);
  const startOf = (id?: string) => Date.parse(events.find(({ eventId }) => eventId === id)?.saleStartsAt ?? '');
  const [saleStartsAt, ...others] = eventIds.map(startOf).map((at) => (at > now ? at : undefined));
  const [free, taken]: [string[][], string[][]] = [[], []];
  for (const eventId of eventIds) {
    if (!events.some((one) => one.eventId === eventId))
      throw new Error(`The shop has no event "${eventId}" on sale. ${choices}`);
    if (!tests.includes(eventId))
      throw new Error(
        `${eventId} is not a test event, and a load test buys real seats. Apply a copy of its file with another id and "test: true".`,
      );
    const seats = await api.seats(eventId);
    if (seats.status !== 200)
      throw new Error(`The seats of ${eventId} cannot be read: ${explain(reasonOf(seats) ?? '', seats)}.`);
    const rows = seats.body['rows'] as readonly ListedRow[];
    free.push(seatIdsIn(eventId, rows, '.'));
    taken.push(seatIdsIn(eventId, rows, 'h'), seatIdsIn(eventId, rows, 's'));
    if (free.at(-1)?.length === 0)
      throw new Error(`${eventId} is sold out: it has no free seat. Use another test event.`);
  }
  if (others.some((at) => at !== saleStartsAt))
    throw new Error(`The sales of ${eventIds.join(' and ')} open at different times. Give them the same saleStartsAt.`);
  return { free: free.flat(), taken: taken.flat(), saleStartsAt };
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
