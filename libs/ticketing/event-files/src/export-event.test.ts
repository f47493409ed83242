import { listPriceOf } from '@seatlog/seating-plans';
import { PackedHall } from '@seatlog/seating-plans/definitions';
import { describe, expect, it } from 'vitest';
import { exportEvent } from './export-event.ts';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const HALL = 'sections: [{ name: Pit, rows: 1, seats: 2, price: 5 }]\n';
const exported = (yaml: string) => Object.fromEntries(exportEvent(parseTexts(yaml))) as Record<string, string>;

describe('an exported event', () => {
  it.each([
    ['', '2999-06-01T18:00:00.000Z'],
    ['saleEndsAt: 2999-02-01 20:00\nrefundableUntil: 2999-02-01 20:00\n', '2999-02-01T19:00:00.000Z'],
  ])('moves only the times that nobody has set with its start: %j', (times, end) => {
    const files = exported(HEAD + HALL + times);
    const { details } = parseTexts(files['gala.yaml']!.replace('startsAt: 2999-03', 'startsAt: 2999-06'), files);
    expect([details.saleEndsAt, details.refundableUntil]).toEqual([new Date(end), new Date(end)]);
  });

  it('tells blocked seats without a price from free ones, also in a packed hall', () => {
    const yaml = `${HEAD}sections: [{ name: Pit, rows: 1, seats: 5 }]\nblocked: [Pit/1/1-4]\nprices: { "Pit/1/1, 2, 4, 5": 0 }`;
    const files = exported(yaml);
    const { hall } = parseTexts(files['gala.yaml']!, files);
    expect(hall.seats.map(listPriceOf)).toEqual([0, 0, null, 0, 0]);
    expect(PackedHall.of('gala', hall).unpack()).toEqual(hall);
  });

  it('does not give away a blocked seat that never had a price', () => {
    const files = exported(`${HEAD}sections: [{ name: Pit, rows: 1, seats: 1 }]\nblocked: [Pit]`);
    const opened = { 'gala.csv': files['gala.csv']!.replace('blocked', '') };
    expect(problemsOf(files['gala.yaml']!, opened)).toEqual([expect.stringContaining('has no price')]);
  });
});
