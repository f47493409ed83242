/** The event file that an organiser starts from. What only the organiser knows is blank, so nothing invented goes on sale. */
import { stringify } from 'yaml';
import { reportPriceGaps } from './build-hall.ts';
import type { DraftSeat } from './draft.ts';
import { EVENT_FILE_VERSION } from './event-schema.ts';
import { inFile, type InputFile } from './parse-event.ts';
import { MAX_PLAN_BYTES } from './limits.ts';
import { isPretixPlan, readPretixPlan } from './pretix-plan.ts';
import { EventFileError, type FileProblem, Problems } from './problems.ts';
import { SeatIndex } from './seat-index.ts';
import { readSeatList } from './seat-list.ts';

export const SCHEMA_FILE = 'event.schema.json';

export interface StarterOptions {
  readonly eventId: string;
  /** The venue's, if the organiser has named it. */
  readonly timeZone?: string | undefined;
  /** The organiser's own zone. A comment offers it, because the venue may be elsewhere. */
  readonly localTimeZone?: string | undefined;
  readonly plan?: CheckedPlan | undefined;
}

/** A plan as far as it can be read without an event file. */
export interface CheckedPlan {
  /** The path from the event file. */
  readonly name: string;
  readonly seats: readonly DraftSeat[];
  /** The event file may still settle those of a seat list, by naming its columns or prices. */
  readonly problems: readonly FileProblem[];
  readonly warnings: readonly FileProblem[];
  readonly isSeatList: boolean;
}

const MAX_NAMED_SECTIONS = 4;
const NOT_FOR_SALE = /^(not available|unavailable|blocked)$/i;
const EXAMPLE_HALL = `# An example. Describe your hall like this, or replace the sections with "plan: hall.json" or "plan: seats.csv".
sections:
  - { name: Stalls, rows: A-P, seats: 40, aisles: [-10, 10] }
  - { name: Balcony, rows: 9, seats: 40, aisles: [0] }
# Such as 22.50, or 0 for free seats.
prices:
  Stalls:\x20
  Balcony:\x20
# blocked: ["Stalls/A/1-4"]
# flags: { wheelchair: ["Stalls/P/1-2"], companion: ["Stalls/P/3-4"] }`;

/** Returns the text of an event file, which can be applied once its blanks are filled in. */
export function starterEvent({ eventId, timeZone = '', localTimeZone = '', plan }: StarterOptions): string {
  return `# yaml-language-server: $schema=${SCHEMA_FILE}
version: ${EVENT_FILE_VERSION}
${stringify({ id: eventId })}name:\x20
venue:
  name:\x20
  # address: 1 Main Street, Springfield

# The venue's time zone, such as ${localTimeZone.includes('/') ? localTimeZone : 'Europe/Berlin'}.
timeZone: ${timeZone}
# By the venue's clock, such as 2035-03-01 20:00.
startsAt:\x20
# saleStartsAt: 2035-01-15 10:00
# refundableUntil: 2035-02-28 20:00

# Such as EUR, GBP or USD.
currency:\x20
${plan === undefined ? EXAMPLE_HALL : describePlan(plan)}
# standing: [{ name: Floor, capacity: 300, price: 25 }]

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

maxSeatsPerOrder: 6
# true refuses orders without a name and an e-mail address.
requireContact: false
# true allows load tests and ghost buyers, and keeps orders away from real payments and mail.
test: false
`;
}

/** Lists the categories without any price, and says where their seats are, because some plans have only ids for them. */
function describePlan({ name, seats }: CheckedPlan): string {
  const unpriced = [...Map.groupBy(seats, categoryOf)].filter(
    ([, all]) => all.every(({ price }) => price === null) && all.some(({ blocked }) => !blocked),
  );
  const blocked = unpriced.map(([category]) => category).filter((category) => NOT_FOR_SALE.test(category));
  const prices = unpriced
    .filter(([category]) => !NOT_FOR_SALE.test(category))
    .map(([category, all]) => `  # ${describeSeats(all)}\n  ${oneLine(category)}: `);
  return [
    `plan: ${oneLine(name)}`,
    ...(prices.length > 0 ? ['# Such as 22.50, or 0 for free seats.', 'prices:', ...prices] : []),
    ...(blocked.length > 0 ? [stringify({ blocked }).trimEnd()] : []),
  ].join('\n');
}

function categoryOf(seat: DraftSeat): string {
  return seat.category || seat.sectionLabel;
}

/** Quotes all but plain words, because YAML and the reader of event files give other text a meaning. */
function oneLine(text: string): string {
  return /^\p{L}[\p{L}\p{N} ./()_-]*$/u.test(text) && text !== 'null' ? text : JSON.stringify(text);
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

export function checkPlan(file: InputFile): CheckedPlan {
  const { name } = file;
  const problems = new Problems();
  let isSeatList = false;
  let seats: readonly DraftSeat[] = [];
  try {
    seats = inFile(file, MAX_PLAN_BYTES, (text) => {
      isSeatList = !isPretixPlan(text, name);
      return isSeatList
        ? readSeatList(text, name, { currency: null, columns: {} }, problems).seats
        : readPretixPlan(text, name, problems).seats;
    });
    // A cell with a mistake has its problem already.
    problems.throwIfAny();
    // The index reports duplicate seats. It gets no categories, because the event file may still rename them.
    void new SeatIndex(
      seats.map((seat) => ({ ...seat, category: '' })),
      problems,
    );
    for (const all of Map.groupBy(seats, categoryOf).values()) reportPriceGaps(all, problems);
    problems.throwIfAny();
    return { name, seats, isSeatList, problems: [], warnings: problems.warnings };
  } catch (error) {
    if (!(error instanceof EventFileError)) throw error;
    return { name, seats, isSeatList, problems: error.problems, warnings: [] };
  }
}
