import { decodeText } from '@seatlog/runtime';
import { Scalar, stringify } from 'yaml';
import type { DraftSeat } from './draft.ts';
import { EVENT_FILE_VERSION } from './event-schema.ts';
import type { InputFile } from './parse-event.ts';
import { isPretixPlan, readPretixPlan } from './pretix-plan.ts';
import { EventFileError, type FileProblem, Problems } from './problems.ts';
import { readSeatList } from './seat-list.ts';

export const SCHEMA_FILE = 'event.schema.json';

export interface StarterOptions {
  readonly eventId: string;
  readonly timeZone: string;
  readonly now: Date;
  /** Its name is the path from the event file. */
  readonly plan?: InputFile | undefined;
}

const DAYS_AHEAD = 60;
const MAX_NAMED_SECTIONS = 4;
const EXAMPLE_HALL = `# Replace the sections with "plan: hall.json" for a pretix seating plan, or "plan: seats.csv" for a seat list.
sections:
  - { name: Stalls, rows: A-P, seats: 40, aisles: [-10, 10] }
  - { name: Balcony, rows: 9, seats: 40, aisles: [0] }
prices:
  Stalls: 45.00
  Balcony: 22.50
# blocked: ["Stalls/A/1-4"]
# flags: { wheelchair: ["Stalls/P/1-2"], companion: ["Stalls/P/3-4"] }`;

/** Returns the text of an event file that can be applied as it is. */
export function starterEvent({ eventId, timeZone, now, plan }: StarterOptions): string {
  const day = (days: number): string => new Date(now.getTime() + days * 86_400_000).toISOString().slice(0, 10);
  const name = eventId.replaceAll(/[-_]+/g, ' ').replace(/^./, (letter) => letter.toUpperCase());
  return `# yaml-language-server: $schema=${SCHEMA_FILE}
version: ${EVENT_FILE_VERSION}
${stringify({ id: eventId, name })}venue:
  name: Town Hall
  # address: 1 Main Street, Springfield
# description: An evening of songs, with one interval.

# The shop, the tickets and the mails show who sells. Only the name is required.
# organiser:
#   name: Town Hall Concerts
#   email: tickets@example.org
#   phone: +1 555 0100
#   website: https://example.org
#   terms: https://example.org/terms
#   privacy: https://example.org/privacy
#   logo: logo.png

# Times are those of the venue's clock.
timeZone: ${timeZone}
startsAt: ${day(DAYS_AHEAD)} 20:00
# saleStartsAt: ${day(7)} 10:00
# refundableUntil: ${day(DAYS_AHEAD - 1)} 20:00

currency: EUR
${plan === undefined ? EXAMPLE_HALL : describePlan(plan)}
# standing: [{ name: Floor, capacity: 300, price: 25 }]

maxSeatsPerOrder: 6
# true refuses orders without a name and an e-mail address.
requireContact: false
# true allows load tests and ghost buyers, and keeps orders away from real payments and mail.
test: false
`;
}

/** Lists the categories that need a price, and says where their seats are, because some plans have only ids for them. */
function describePlan(plan: InputFile): string {
  const unpriced = Map.groupBy(
    seatsOf(plan).filter(({ price, blocked }) => price === null && !blocked),
    (seat) => seat.category || seat.sectionLabel,
  );
  const blocked = [...unpriced.keys()].filter((name) => /^(not available|unavailable|blocked)$/i.test(name));
  const prices = [...unpriced]
    .filter(([name]) => !blocked.includes(name))
    .map(([name, seats]) => [name, Object.assign(new Scalar(25), { comment: ` ${describeSeats(seats)}` })] as const);
  const settings = {
    plan: plan.name,
    prices: prices.length > 0 ? new Map(prices) : undefined,
    blocked: blocked.length > 0 ? blocked : undefined,
  };
  return stringify(settings).trimEnd();
}

/** Such as `120 seats: Stalls 100, Balcony 20`. */
function describeSeats(seats: readonly DraftSeat[]): string {
  const sections = [...Map.groupBy(seats, ({ sectionLabel }) => sectionLabel)].sort(
    ([, a], [, b]) => b.length - a.length,
  );
  const named = sections.slice(0, MAX_NAMED_SECTIONS).map(([name, { length }]) => `${name} ${length}`);
  const others = sections.length > MAX_NAMED_SECTIONS ? [`${sections.length - MAX_NAMED_SECTIONS} more sections`] : [];
  const count = `${seats.length} ${seats.length === 1 ? 'seat' : 'seats'}`;
  return sections.length === 1 ? `${count} in ${sections[0]?.[0]}` : `${count}: ${[...named, ...others].join(', ')}`;
}

/**
 * Returns what is wrong or doubtful in a seat list, which the event file may still settle by naming its currency and
 * columns. Throws an `InputError` for a JSON file that is no valid plan, because no setting helps with that.
 */
export function checkPlan(plan: InputFile): readonly FileProblem[] {
  const problems = new Problems();
  try {
    readSeats(plan, problems);
    problems.throwIfAny();
    return problems.warnings;
  } catch (error) {
    if (!(error instanceof EventFileError) || isPretixPlan(decodeText(plan.bytes, plan.name), plan.name)) throw error;
    return error.problems;
  }
}

/** Returns none for a faulty plan. */
function seatsOf(plan: InputFile): readonly DraftSeat[] {
  try {
    return readSeats(plan, new Problems());
  } catch (error) {
    if (error instanceof EventFileError) return [];
    throw error;
  }
}

function readSeats({ name, bytes }: InputFile, problems: Problems): readonly DraftSeat[] {
  const text = decodeText(bytes, name);
  if (isPretixPlan(text, name)) return readPretixPlan(text, name, problems).seats;
  return readSeatList(text, name, { currency: 'EUR', columns: {} }, problems);
}
