import { reservationEvents } from '@seatlog/booking';
import { shopGroups } from '@seatlog/contracts';
import { WORKERS } from './recovery-machine.ts';

/** A consumer that writes to the database. */
export interface ConsumerIdentity {
  /** Names its positions. It stays the same if the group is renamed. */
  readonly name: string;
  readonly topic: string;
  readonly group: string;
}

/** All consumers that write to the database, with their default groups. */
export const databaseConsumers: readonly ConsumerIdentity[] = shopGroups.flatMap(({ position, topic, group }) =>
  position === undefined ? [] : [{ name: position, topic, group }],
);

/** Every replay waits for these. A shop can run without mail, so only the process that sends it adds that consumer. */
export const requiredConsumers: readonly string[] = databaseConsumers.flatMap(({ name }) =>
  name === 'mail' ? [] : name,
);

export function workersOf(group: string): ConsumerIdentity {
  return { name: WORKERS, topic: reservationEvents.name, group };
}

/** Returns the services that run these consumers. */
export function servicesOf(consumers: readonly string[]): string[] {
  const running = shopGroups.filter(({ position }) => position !== undefined && consumers.includes(position));
  return [...new Set(running.map(({ service }) => service))];
}
