import { type SeatState, seatStates } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { readCompacted } from '@seatlog/kafka-nest';

/** Returns the states of each partition of `seat-states`, by seat id. */
export async function readStatesByPartition(
  kafka: KafkaClient,
  signal: AbortSignal,
): Promise<readonly Map<string, SeatState>[]> {
  const [topic] = await kafka.admin().describeTopics([seatStates.name], { signal });
  return Promise.all(
    Array.from(topic?.partitions ?? [], (_, partition) =>
      readCompacted(kafka, seatStates, { partitions: [partition], signal }),
    ),
  );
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
