/** Keys and values of the records. Each value starts with its attempt, producer, number and scheduled time. */
import { SeededRandom } from '@seatlog/runtime/testing';
import type { ReservationEvent } from '@seatlog/booking';
import type { Settings } from '../../run/plan/settings.ts';

/** Positions in a value. */
const ATTEMPT = 0;
const PRODUCER = 4;
const NUMBER = 8;
const SCHEDULED_AT = 12;
const HEADER_BYTES = 20;

/** Larger than any batch, so that compression never sees a value twice. */
const POOL_BYTES = 2 * 1024 * 1024;
const KEYS = 10_007;

const clockOffsetMs = Number(process.hrtime.bigint()) / 1e6 - performance.now();

/** Monotonic milliseconds that are the same in all processes of a machine. */
export const machineNow = (): number => performance.now() + clockOffsetMs;

export interface RecordHeader {
  readonly producer: number;
  readonly number: number;
  readonly scheduledAt: number;
}

/** Returns null for a value that does not belong to the attempt. */
export function readHeader(value: Uint8Array | null, attemptId: number): RecordHeader | null {
  if (value === null || value.length < HEADER_BYTES) return null;
  const view = new DataView(value.buffer, value.byteOffset, HEADER_BYTES);
  if (view.getUint32(ATTEMPT) !== attemptId) return null;
  return {
    producer: view.getUint32(PRODUCER),
    number: view.getUint32(NUMBER),
    scheduledAt: view.getFloat64(SCHEDULED_AT),
  };
}

/** `start` is the position of a value from a `RecordSource`. */
export function writeHeader(view: DataView, start: number, { producer, number, scheduledAt }: RecordHeader): void {
  view.setUint32(start + PRODUCER, producer);
  view.setUint32(start + NUMBER, number);
  view.setFloat64(start + SCHEDULED_AT, scheduledAt);
}

export class RecordSource {
  readonly #view: DataView;
  readonly #values: readonly Uint8Array[];
  readonly #keys: readonly (Uint8Array | null)[];

  constructor(settings: Pick<Settings, 'payload' | 'key' | 'record-bytes'>, attemptId: number, seed: number) {
    const random = new SeededRandom(seed);
    const size = settings['record-bytes'];
    const pool = settings.payload === 'random' ? random.bytes(POOL_BYTES) : eventText(random);
    this.#view = new DataView(pool.buffer);
    this.#values = Array.from({ length: Math.floor(POOL_BYTES / size) }, (_, index) =>
      pool.subarray(index * size, (index + 1) * size),
    );
    for (const { byteOffset } of this.#values) this.#view.setUint32(byteOffset + ATTEMPT, attemptId);
    this.#keys = keysOf(settings.key, random);
  }

  key(number: number): Uint8Array | null {
    return this.#keys[number % this.#keys.length] ?? null;
  }

  /** A later call overwrites the value, so it must be copied immediately. */
  value(producer: number, number: number, scheduledAt: number): Uint8Array {
    const value = this.#values[number % this.#values.length] as Uint8Array;
    writeHeader(this.#view, value.byteOffset, { producer, number, scheduledAt });
    return value;
  }
}

function keysOf(distribution: Settings['key'], random: SeededRandom): readonly (Uint8Array | null)[] {
  if (distribution === 'none') return [null];
  // With a uniform exponent, the frequency of a rank is about proportional to 1 / rank.
  const rankOf = (index: number): number => (distribution === 'zipf' ? Math.floor(KEYS ** random.fraction()) : index);
  return Array.from({ length: distribution === 'one' ? 1 : KEYS }, (_, index) => Buffer.from(`seat-${rankOf(index)}`));
}

/** Reservation events as JSON, because repeated letters would compress a hundredfold. */
function eventText(random: SeededRandom): Uint8Array {
  const uuid = (): string =>
    Buffer.from(random.bytes(16))
      .toString('hex')
      .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  const pool = Buffer.alloc(POOL_BYTES);
  let occurredAt = Date.UTC(2026, 0, 1);
  for (let position = 0; position < POOL_BYTES;) {
    const seat = {
      seatId: `A-${1 + random.below(60)}-${1 + random.below(40)}`,
      epoch: 1,
      amount: 4500 + 1000 * random.below(8),
    };
    occurredAt += random.below(5);
    const event: ReservationEvent = {
      type: 'ReservationCreated',
      version: 1,
      reservationId: uuid(),
      orderId: uuid(),
      eventId: 'opening-night',
      seatId: seat.seatId,
      userId: `buyer-${random.below(1e6)}`,
      epoch: seat.epoch,
      occurredAt,
      price: { amount: seat.amount, currency: 'EUR' },
      orderSeats: [seat],
      paymentReference: uuid(),
      lockedUntil: occurredAt + 300_000,
    };
    position += pool.write(JSON.stringify(event), position);
  }
  return pool;
}
