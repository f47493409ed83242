import { describe, expect, it } from 'vitest';
import { orderJourney, refundJourney } from '../../../testing/journeys.ts';
import { toDiagram } from './journey-steps.ts';
import { journeyTexts } from './journey-texts.ts';

const seats = ['spring-gala:A-4-18', 'spring-gala:A-4-19'];

describe('the diagram of a journey', () => {
  it('W9: shows each step of an order with its times', () => {
    const diagram = toDiagram(orderJourney(seats), false);
    expect(diagram.steps.map(({ name, to, isBackground }) => [name, to, isBackground])).toEqual([
      ['Lock in Redis', 1.9, false],
      ['Authorization', 2.1, false],
      ['Log in the broker', 6.4, false],
      ['Response', 9.1, false],
      ['Worker', 8, true],
      ['Row in PostgreSQL', 16.9, true],
      ['Seat map', 18.4, true],
      ['Capture', 312, true],
    ]);
    expect(diagram).toMatchObject({ respondedAt: 9.1, end: 312, ticks: [0, 5, 10, 15, 20] });
  });

  it('W10: does not call the seats of a cancelled event free', () => {
    const diagram = toDiagram(refundJourney(seats, false), true, true);
    expect(journeyTexts.headline(diagram, true)).toBe('Refunded');
    expect(diagram.steps.map(({ name }) => name)).not.toContain('Seats free');
  });

  it('W9: explains the steps', () => {
    const notes = toDiagram(orderJourney(seats), false).steps.map((step) => step.notes);
    expect(notes).toEqual([
      'Your seats are locked together, epochs 7 and 3',
      'The provider reserves the money',
      'Partition 3 at 1841: broker 2 at 3.0, 1 at 6.1, 3 at 6.4',
      'Order accepted',
      'Read together with 3 other records',
      'Written, then offset 1843 committed',
      'Shown as sold to everyone',
      'Through the outbox: the provider takes the money',
    ]);
  });

  it('W10: shows the steps of a refund', () => {
    const names = (isRejected: boolean) =>
      toDiagram(refundJourney(seats, isRejected), true).steps.map(({ name }) => name);
    expect(names(false)).toEqual([
      'Log in the broker',
      'Response',
      'Row in PostgreSQL',
      'Outbox',
      'Seats free',
      'Refund',
    ]);
    expect(names(true)).toEqual(['Row in PostgreSQL', 'Outbox', 'Refund']);
  });

  it('has a scale for the refund if no other step has a duration', () => {
    const hops = [
      { what: 'row' as const, at: 0, by: 'x' },
      { what: 'refund' as const, from: 0, to: 198, by: 'x' },
    ];
    expect(toDiagram({ ...refundJourney(seats, false), hops }, true).ticks).toEqual([0, 50, 100, 150, 200, 250]);
  });

  it('omits unknown hops', () => {
    const { hops, ...journey } = orderJourney(seats);
    const known = hops.filter(({ what }) => what === 'lock' || what === 'publish');
    const diagram = toDiagram({ ...journey, hops: known }, false);
    expect(diagram.steps.map(({ notes }) => notes)).toEqual([
      'Your seats are locked together, epochs 7 and 3',
      'Partition 3 at 1841',
    ]);
    expect(diagram.respondedAt).toBeNull();
  });

  it('shows what happened in the background in the order of time', () => {
    const { hops, ...journey } = orderJourney(seats);
    const late = hops.map((hop) => (hop.what === 'row' ? { ...hop, to: 145.8 } : hop));
    const diagram = toDiagram({ ...journey, hops: late }, false);
    expect(diagram.steps.slice(-3).map(({ name }) => name)).toEqual(['Seat map', 'Row in PostgreSQL', 'Capture']);
    expect(diagram).toMatchObject({ shownAt: 18.4, end: 312 });
  });

  it('has a scale with few round numbers, whatever the duration is', () => {
    for (const end of [0.4, 3, 18.4, 64, 250, 4000]) {
      const journey = { ...orderJourney(seats), hops: [{ what: 'lock' as const, from: 0, to: end, by: 'x' }] };
      const { ticks } = toDiagram(journey, false);
      expect(ticks.length).toBeGreaterThan(1);
      expect(ticks.length).toBeLessThan(9);
      expect(ticks.at(-1)).toBeGreaterThanOrEqual(end);
    }
  });
});
