/**
 * Accounts for every record of an attempt in one byte. A history (`@seatlog/history`) finds the same lost, duplicated
 * and reordered records, but is too slow for a million records per second. The ledger also costs the producer a part of
 * its rate.
 */
import type { ExpectedOutcome } from './expected-outcome.ts';
import { MAX_EXAMPLES, type Outcome, type Verdict } from '../../run/verdict.ts';

export const MAX_RECORDS = 50_000_000;

const ACKED = 1;
const REFUSED = 2;
const READ = 4;
const DUPLICATED = 8;

class Findings {
  found = 0;
  readonly examples: string[] = [];

  add(describe: () => string): void {
    this.found += 1;
    if (this.examples.length < MAX_EXAMPLES) this.examples.push(describe());
  }
}

export interface ReadRecord {
  readonly number: number;
  readonly producer: number;
  readonly partition: number;
  readonly offset: number;
}

export class Ledger {
  /** The operating system allocates the pages when they are first written. */
  readonly #flags: Uint8Array;
  /** The highest number that was read, by partition and producer. */
  readonly #highest: number[][] = [];
  readonly #duplicated = new Findings();
  readonly #reordered = new Findings();
  readonly #invalid = new Findings();
  /** Also the number of the next record. */
  sent = 0;
  acked = 0;
  #read = 0;

  constructor(capacity = MAX_RECORDS) {
    this.#flags = new Uint8Array(capacity);
  }

  /** Records in the log that were refused or never sent. */
  get violations(): readonly string[] {
    return this.#invalid.examples;
  }

  onSent(): void {
    if (this.sent === this.#flags.length) throw new Error(`An attempt can have at most ${this.sent} records.`);
    this.sent += 1;
  }

  onAcked(number: number): void {
    this.#flags[number] = ACKED;
    this.acked += 1;
  }

  onRefused(number: number): void {
    this.#flags[number] = REFUSED;
  }

  /** Call it after all sends have ended, in the order of the offsets of each partition. */
  onRead({ number, producer, partition, offset }: ReadRecord): void {
    const where = (): string => `record ${number} at offset ${offset} of partition ${partition}`;
    this.#read += 1;
    if (number < 0 || number >= this.sent) return this.#invalid.add(() => `${where()} was never sent`);
    const flags = this.#flags[number] ?? 0;
    this.#flags[number] = flags | (flags & READ ? DUPLICATED : READ);
    if (flags & DUPLICATED) return;
    if (flags & READ) return this.#duplicated.add(() => `${where()} is a second copy`);
    if (flags & REFUSED) this.#invalid.add(() => `${where()} was refused`);
    const byProducer = (this.#highest[partition] ??= []);
    const highest = byProducer[producer] ?? -1;
    if (number < highest) this.#reordered.add(() => `${where()} follows record ${highest} of the same producer`);
    else byProducer[producer] = number;
  }

  /** With a `readFailure`, the log was not read to its end, so nothing is known about lost records. */
  verdict(expected: ExpectedOutcome, readFailure: string | null): Verdict {
    const lost = new Findings();
    const undecided = new Findings();
    for (let number = 0; number < this.sent; number += 1) {
      const flags = this.#flags[number] ?? 0;
      if (flags === ACKED) lost.add(() => `record ${number} was acknowledged, but is not in the log`);
      if ((flags & (ACKED | REFUSED)) === 0)
        undecided.add(() => `record ${number} was neither acknowledged nor refused`);
    }
    const outcome = (name: keyof ExpectedOutcome, { found, examples }: Findings, examined: number): Outcome =>
      readFailure === null
        ? { found, examined, expected: expected[name], examples }
        : { found: null, examined: 0, expected: expected[name], examples: [`the final read failed: ${readFailure}`] };
    return {
      lost: outcome('lost', lost, this.acked),
      duplicated: outcome('duplicated', this.#duplicated, this.#read),
      reordered: outcome('reordered', this.#reordered, this.#read),
      undecided: { found: undecided.found, examined: this.sent, expected: 'possible', examples: undecided.examples },
    };
  }
}
