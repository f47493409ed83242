import { reservationDeadLetters, reservationEvents } from '@seatlog/booking';
import { describe, expect, it } from 'vitest';
import { ticketingTopics } from './ticketing-topics.ts';

const minInsync = (replicationFactor: number) => [
  ...new Set(ticketingTopics(replicationFactor).map(({ configs }) => configs?.['min.insync.replicas'])),
];

describe('ticketing topics', () => {
  it('tolerate the loss of one replica if there are several, and work with a single one', () => {
    expect(minInsync(3)).toEqual(['2']);
    expect(minInsync(2)).toEqual(['1']);
    expect(minInsync(1)).toEqual(['1']);
  });

  it('preserve the order of dead letters', () => {
    const partitions = new Map(ticketingTopics(1).map((topic) => [topic.name, topic.partitions]));
    expect(partitions.get(reservationDeadLetters.name)).toBe(1);
    expect(partitions.get(reservationEvents.name)).toBeGreaterThan(1);
  });

  it('have the requested number of partitions', () => {
    expect(ticketingTopics(1, 12).map(({ partitions }) => partitions)).toEqual([12, 12, 12, 1, 1, 1, 12, 1, 1]);
  });
});
