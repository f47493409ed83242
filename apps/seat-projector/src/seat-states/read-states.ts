import { type SeatState, seatIdSchema, seatStates, SeatTexts } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { listPartitions, readGaps } from '@seatlog/recovery';
import { decodeOrSkip, type Logger } from '@seatlog/service';

interface StateRecord {
  readonly partition: number;
  readonly seatId: string;
  /** null for a tombstone or a foreign record. Either can hide that a seat is sold. */
  readonly state: SeatState | null;
}

interface PublishedState extends Omit<StateRecord, 'state'> {
  /** 0 if the state is erased. */
  readonly version: number;
  /** Empty if the seat is free. */
  readonly reservationId: string;
}

/** Passes on all that was committed to `seat-states`. Rejects if the latest record of a seat is of a newer release. */
export async function readStates(
  kafka: KafkaClient,
  logger: Logger,
  signal: AbortSignal,
  onRecord?: (record: StateRecord) => void,
): Promise<void> {
  for (const { partition } of await listPartitions(kafka.admin(), [seatStates.name], { signal })) {
    const newer = new Map<string, unknown>();
    for await (const record of await recordsOf(kafka, partition, signal)) {
      const seatId = Buffer.from(record.keyBytes ?? []).toString();
      let state: SeatState | null = null;
      newer.delete(seatId);
      try {
        state = decodeOrSkip(seatStates, record, { logger, onNewer: 'throw' });
      } catch (error) {
        newer.set(seatId, error);
      }
      if (seatIdSchema.safeParse(seatId).success) onRecord?.({ partition, seatId, state });
      else newer.delete(seatId);
    }
    for (const error of newer.values()) throw error;
  }
}

async function recordsOf(
  kafka: KafkaClient,
  partition: number,
  signal: AbortSignal,
): Promise<AsyncIterable<ConsumedRecord<typeof seatStates>>> {
  const offsetAt = async (position: 'earliest' | 'latest'): Promise<number> =>
    (await kafka.admin().listOffsets([{ topic: seatStates.name, partition }], position, { signal }))[0]?.offset ?? 0;
  const all = { partition, from: await offsetAt('earliest'), until: await offsetAt('latest'), deleted: 0 };
  return readGaps(kafka, seatStates, [all], signal, { isolationLevel: 'read_committed' });
}

/**
 * The latest record of each seat in each partition. A seat can have states in several, because release 0.2.0 chose the
 * partition by the key.
 */
export class PublishedStates {
  readonly #partitions: SeatTexts[] = [];

  /** The ids of the reservations need most of the memory, so they are optional. */
  static async read(
    kafka: KafkaClient,
    logger: Logger,
    signal: AbortSignal,
    { withReservations = false } = {},
  ): Promise<PublishedStates> {
    const published = new PublishedStates();
    await readStates(kafka, logger, signal, ({ partition, seatId, state }) => {
      const reservationId = withReservations && state?.status === 'SOLD' ? state.reservationId : '';
      (published.#partitions[partition] ??= new SeatTexts()).set(seatId, `${state?.version ?? 0} ${reservationId}`);
    });
    return published;
  }

  get eventIds(): ReadonlySet<string> {
    return new Set(this.#partitions.flatMap(({ eventIds }) => [...eventIds]));
  }

  of(eventId: string): PublishedState[] {
    return this.#partitions.flatMap((texts, partition) =>
      Array.from(texts.entriesOf(eventId), ([seatId, text]) => {
        const [version, reservationId = ''] = text.split(' ');
        return { partition, seatId, version: Number(version), reservationId };
      }),
    );
  }

  /** Returns the state with the highest version, by seat id. */
  latestOf(eventId: string): Map<string, PublishedState> {
    const states = this.of(eventId).sort((a, b) => a.version - b.version);
    return new Map(states.map((state) => [state.seatId, state]));
  }

  /** Whether a state of the event is erased. */
  isDamaged(eventId: string): boolean {
    return this.of(eventId).some(({ version }) => version === 0);
  }

  deleteEvent(eventId: string): void {
    this.#partitions.forEach((texts) => texts.deleteEvent(eventId));
  }
}
