import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SeatPicker, type SeatWish, WHOLE_HALL } from './best-seats.ts';
import type { HallSeat } from './hall.ts';
import { layoutOf, namesOf, seatAt } from './testing/halls.ts';

const kinds: Readonly<Record<string, Partial<HallSeat>>> = {
  w: { flags: ['wheelchair'] },
  r: { flags: ['restricted-view'] },
  b: { blocked: true },
  c: { price: 2000 },
};

/** Rows from the stage to the back: `.` is free, `x` is taken, a space is an aisle, and letters are `kinds`. */
function hallOf(rows: readonly string[], standing = 0) {
  const places = rows.flatMap((row, y) =>
    row
      .split('')
      .flatMap((kind, x) =>
        kind === ' ' ? [] : [{ kind, seat: seatAt(`${'ABCDEF'[y]}-${x + 1}`, x, y + 2, kinds[kind]) }],
      ),
  );
  const pool = Array.from({ length: standing }, (_, index) =>
    seatAt(`P-${index + 1}`, 0, 0, { section: 'Floor', standing: true, position: null }),
  );
  const stage = { x: ((rows[0]?.length ?? 1) - 1) / 2, y: 0 };
  const sections = [{ name: 'Floor', standing: true }];
  const layout = layoutOf([...places.map(({ seat }) => seat), ...pool], { stage, sections });
  const taken = new Set(places.flatMap(({ kind }, seat) => (kind === 'x' ? [seat] : [])));
  const picker = new SeatPicker(layout);
  const take = (wish: SeatWish, part = WHOLE_HALL) => {
    const picked = picker.pick(wish, (seat) => !taken.has(seat), part);
    for (const seat of picked?.seats ?? []) taken.add(seat);
    return picked && `${namesOf(layout, picked.seats).join(' ')}${picked.isTogether ? '' : ' apart'}`;
  };
  return { take };
}

it.each([
  ['near the stage', ['......', '......'], 2, 'A-3 A-4'],
  ['not across an aisle', ['x. .x', 'x..xx'], 2, 'B-2 B-3'],
  ['with no single seat left over', ['x...xx', 'xxxx..'], 2, 'B-5 B-6'],
  ['with a single seat left over, rather than apart', ['x.x.x', 'xx...'], 2, 'B-3 B-4'],
  ['with a full view', ['xrrx', 'xxxx', '..xx'], 2, 'C-1 C-2'],
  ['with a restricted view, rather than apart', ['.x.x', 'xrrx'], 2, 'B-2 B-3'],
  ['as close together as possible', ['x..xxxx.', 'xx.xxxxx'], 3, 'A-2 A-3 B-3 apart'],
  ['but no wheelchair places or blocked seats', ['wwb.'], 2, null],
])('E6: picks seats %s', (_, rows, count, expected) => {
  expect(hallOf(rows).take({ count })).toBe(expected);
});

it('E6: keeps to the price', () => {
  expect(hallOf(['..cc']).take({ count: 2, maxPrice: 4999 })).toBe('A-3 A-4');
  expect(hallOf(['cc..']).take({ count: 2, price: 5000 })).toBe('A-3 A-4');
  expect(hallOf(['...c']).take({ count: 2, price: 2000 })).toBeNull();
});

it('E6: prefers a part of the hall, unless only other parts have fitting neighbours', () => {
  const part = { index: 1, count: 2 };
  expect(hallOf(['..', '..', '..']).take({ count: 2 }, part)).toBe('B-1 B-2');
  expect(hallOf(['..', 'x.', '..']).take({ count: 2 }, part)).toBe('A-1 A-2');
});

it('E6: fills even rows with pairs of neighbours', () => {
  const { take } = hallOf(['........', '........', '........']);
  expect(Array.from({ length: 12 }, () => take({ count: 2 })).join()).toMatch(/^(\w-\d \w-\d,?){12}$/);
});

it('E6: refuses only if too few seats are free, and picks no seat twice', async () => {
  const rows = fc.array(fc.stringMatching(/^\.[.xr ]{0,12}$/), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(rows, fc.array(fc.integer({ min: 1, max: 6 })), fc.nat(3), (hall, counts, skip) => {
      const { take } = hallOf(hall);
      let free = hall.join('').replaceAll(/[x ]/g, '').length;
      const picked = counts.flatMap((count) => {
        const names = take({ count }, { index: skip, count: 4 })?.replace(' apart', '').split(' ') ?? [];
        expect(names).toHaveLength(count <= free ? count : 0);
        free -= names.length;
        return names;
      });
      expect(new Set(picked).size).toBe(picked.length);
    }),
  );
});

it('E7: picks standing places only by name, unless the hall has nothing else', () => {
  const { take } = hallOf(['.x'], 3);
  expect(take({ count: 2 })).toBeNull();
  expect(take({ count: 2, section: 'Floor' })).toBe('P-1 P-2');
  expect(take({ count: 2, section: 'Floor' })).toBeNull();
  expect(hallOf([], 3).take({ count: 3 })).toBe('P-1 P-2 P-3');
});
