import type { HallSeat } from './hall.ts';

/** Seats of one row that have the same price, and whose numbers rise in equal steps. */
interface Run {
  /** With its section, such as `A-12`. */
  readonly row: string;
  readonly from: number;
  step: number;
  count: number;
  readonly price: number;
  /** The number of seats in all earlier runs. */
  readonly index: number;
}

/** Of the highest seat number. */
const DIGITS = 5;

/**
 * The ids and prices of some seats of one event. It is a sorted text with one line for each run of seats, which is
 * searched without being parsed. A hall of 2,000 seats needs about 1 KB this way, and 150 KB as a `Map`.
 */
export class PriceList {
  readonly text: string;
  readonly size: number = 0;
  /** null if the list is empty. */
  readonly minPrice: number | null = null;
  readonly isFree: boolean = true;
  readonly #prefix: string;

  /** `text` is that of another list. It does not contain the id of the event. */
  constructor(eventId: string, text: string) {
    this.text = text;
    this.#prefix = `${eventId}:`;
    for (const { count, price } of this.#runs()) {
      this.size += count;
      this.minPrice = Math.min(this.minPrice ?? price, price);
      this.isFree &&= price === 0;
    }
  }

  static of(eventId: string, seats: readonly HallSeat[]): PriceList {
    const rows = Map.groupBy(seats, ({ section, row }) => `${section}-${row}`);
    const runs: Run[] = [];
    for (const [row, ofRow] of [...rows].sort(([a], [b]) => (a < b ? -1 : 1))) {
      for (const { number, price } of ofRow.sort((a, b) => a.number - b.number)) {
        const last = runs.at(-1);
        const isAlike = last?.row === row && last.price === price;
        if (isAlike && last.count === 1) last.step = number - last.from;
        if (isAlike && number === last.from + last.count * last.step) last.count += 1;
        else runs.push({ row, from: number, step: 1, count: 1, price, index: last ? last.index + last.count : 0 });
      }
    }
    return new PriceList(eventId, runs.map(formatRun).join(''));
  }

  get(seatId: string): number | undefined {
    return this.#find(seatId)?.price;
  }

  has(seatId: string): boolean {
    return this.#find(seatId) !== undefined;
  }

  hasSection(name: string): boolean {
    return this.#lastRunUpTo(`${name}-`)?.row.startsWith(`${name}-`) ?? false;
  }

  /** Returns the position of the seat in `keys`. */
  indexOf(seatId: string): number | undefined {
    return this.#find(seatId)?.index;
  }

  /** Yields the seat ids, which are not in the order of the hall. */
  *keys(): Generator<string> {
    for (const { row, from, step, count } of this.#runs()) {
      for (let place = 0; place < count; place += 1) yield `${this.#prefix}${row}-${from + place * step}`;
    }
  }

  /** Yields the id of one seat of each section. */
  *onePerSection(): Generator<string> {
    let previous: string | undefined;
    for (const { row, from } of this.#runs()) {
      const [section] = row.split('-');
      if (section !== previous) yield `${this.#prefix}${row}-${from}`;
      previous = section;
    }
  }

  #find(seatId: string): Pick<Run, 'price' | 'index'> | undefined {
    const dash = seatId.lastIndexOf('-');
    const row = seatId.slice(this.#prefix.length, dash);
    const number = Number(seatId.slice(dash + 1));
    if (seatId !== `${this.#prefix}${row}-${number}`) return undefined;
    const run = this.#lastRunUpTo(keyOf(row, number));
    if (run?.row !== row) return undefined;
    const place = (number - run.from) / run.step;
    return Number.isInteger(place) && place < run.count ? { price: run.price, index: run.index + place } : undefined;
  }

  /** A binary search, in which `low` and `high` are always the starts of lines. */
  #lastRunUpTo(key: string): Run | undefined {
    const { text } = this;
    let found: number | undefined;
    for (let low = 0, high = text.length; low < high;) {
      const start = text.lastIndexOf('\n', ((low + high) >> 1) - 1) + 1;
      if (text.slice(start, start + key.length) > key) high = start;
      else {
        found = start;
        low = text.indexOf('\n', start) + 1;
      }
    }
    return found === undefined ? undefined : parseRun(text, found);
  }

  *#runs(): Generator<Run> {
    const { text } = this;
    for (let start = 0; start < text.length; start = text.indexOf('\n', start) + 1) yield parseRun(text, start);
  }
}

/** The beginning of a line. The number is padded, so that it sorts as text. */
function keyOf(row: string, number: number): string {
  return `${row} ${String(number).padStart(DIGITS, '0')}`;
}

function formatRun({ row, from, step, count, price, index }: Run): string {
  return `${keyOf(row, from)} ${step} ${count} ${price} ${index}\n`;
}

function parseRun(text: string, start: number): Run {
  let end = start - 1;
  const word = (last = ' '): string => text.slice(end + 1, (end = text.indexOf(last, end + 1)));
  const number = (last?: string): number => Number(word(last));
  return { row: word(), from: number(), step: number(), count: number(), price: number(), index: number('\n') };
}
