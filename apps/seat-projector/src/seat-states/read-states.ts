import { type SeatState, seatIdSchema, seatStates } from '@seatlog/booking';
import { listPartitions, readGaps } from '@seatlog/booking-database';
import type { KafkaClient, TopicPartition } from '@seatlog/kafka-client';
import { decodeOrSkip, type Logger } from '@seatlog/service';

export interface PublishedStates {
  /** The states of each partition, by seat id. */
  readonly partitions: readonly Map<string, SeatState>[];
  /** The seats whose latest record is a tombstone or a foreign record. Either can hide that a seat is sold. */
  readonly erased: readonly string[];
}

/** Reads all that was committed to `seat-states`. Rejects if the latest record of a seat is of a newer release. */
export async function readPublishedStates(
  kafka: KafkaClient,
  logger: Logger,
  signal: AbortSignal,
): Promise<PublishedStates> {
  const partitions: Map<string, SeatState>[] = [];
  const erased: string[] = [];
  for (const each of await listPartitions(kafka.admin(), [seatStates.name], { signal })) {
    const states = new Map<string, SeatState>();
    for (const [key, latest] of await readLatest(kafka, each, logger, signal)) {
      if (!seatIdSchema.safeParse(key).success) continue;
      if (latest instanceof Error) throw latest;
      if (latest === null) erased.push(key);
      else states.set(key, latest);
    }
    partitions[each.partition] = states;
  }
  return { partitions, erased };
}

async function readLatest(
  kafka: KafkaClient,
  name: TopicPartition,
  logger: Logger,
  signal: AbortSignal,
): Promise<Map<string, SeatState | Error | null>> {
  const offsetAt = async (position: 'earliest' | 'latest'): Promise<number> =>
    (await kafka.admin().listOffsets([name], position, { signal }))[0]?.offset ?? 0;
  const all = {
    partition: name.partition,
    from: await offsetAt('earliest'),
    until: await offsetAt('latest'),
    deleted: 0,
  };
  const latest = new Map<string, SeatState | Error | null>();
  for await (const record of readGaps(kafka, seatStates, [all], signal, { isolationLevel: 'read_committed' })) {
    const key = Buffer.from(record.keyBytes ?? []).toString();
    try {
      latest.set(key, decodeOrSkip(seatStates, record, { logger, onNewer: 'throw' }));
    } catch (error) {
      latest.set(key, error as Error);
    }
  }
  return latest;
}

/** A seat can have states in several partitions, because release 0.2.0 chose the partition by the key. */
export function latestStates(partitions: readonly Map<string, SeatState>[]): Map<string, SeatState> {
  const latest = new Map<string, SeatState>();
  for (const states of partitions) {
    for (const [seatId, state] of states)
      if (state.version > (latest.get(seatId)?.version ?? 0)) latest.set(seatId, state);
  }
  return latest;
}
