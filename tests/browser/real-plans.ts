/** Small pretix plans with the traits that plans of real theatres have. */
import type { Position } from '@seatlog/seating-plans';

export interface PretixPlan {
  readonly name: string;
  readonly categories: readonly { readonly name: string }[];
  readonly zones: readonly Zone[];
}

interface Zone {
  readonly name: string;
  readonly position: Position;
  readonly rows: readonly Row[];
  readonly areas?: readonly object[];
}

interface Row {
  readonly row_number: string;
  readonly position: Position;
  readonly seats: readonly {
    readonly seat_guid: string;
    readonly seat_number: string;
    readonly category: string;
    readonly position: Position;
  }[];
}

export interface RealPlan {
  readonly plan: PretixPlan;
  /** The settings of the event file that depend on the plan. */
  readonly settings: object;
}

const CENTRE = '0b0c5c0e-6f0b-4a53-9d0c-2f1f6f1d7a11';
const SIDES = '7d1e2a44-90c3-4f6e-8b57-c4a9e0f3b262';
export const NOT_AVAILABLE = 'NOT AVAILABLE';

/** `seat_guid` repeats in each row. */
function row(
  name: string | number,
  position: Position,
  numbers: readonly number[],
  step: Position,
  categoryOf: (number: number) => string,
): Row {
  const seats = numbers.map((number, index) => ({
    seat_guid: `seat-${number}`,
    seat_number: String(number),
    category: categoryOf(number),
    position: { x: index * step.x, y: index * step.y },
  }));
  return { row_number: String(name), position, seats };
}

function stage(text: string, position: Position, width: number, height: number): object {
  const label = { text, position: { x: width / 2, y: height / 2 }, size: height / 2 };
  return { shape: 'rectangle', position, color: '#cccccc', rectangle: { width, height }, text: label };
}

/** In pixels, and in one zone. Rows start at 9, are split at two aisles, and change their category, which is a UUID. */
const playhouse: PretixPlan = {
  name: 'Playhouse',
  categories: [{ name: CENTRE }, { name: SIDES }, { name: NOT_AVAILABLE }],
  zones: [
    {
      name: 'Ground floor',
      position: { x: 40, y: 30 },
      rows: [9, 10, 11, 12].flatMap((name) => {
        const y = 120 + 32 * (name - 9);
        const middle = (number: number) => (number < 5 || number > 8 ? SIDES : name === 12 ? NOT_AVAILABLE : CENTRE);
        return [
          row(name, { x: 0, y: y - 12 }, [1, 2, 3], { x: 25, y: 5 }, () => SIDES),
          row(name, { x: 110, y }, [4, 5, 6, 7, 8, 9], { x: 25, y: 0 }, middle),
          row(name, { x: 295, y: y - 2 }, [10, 11, 12], { x: 25, y: -5 }, () => SIDES),
        ];
      }),
      areas: [stage('B Ü H N E', { x: 60, y: 10 }, 225, 50)],
    },
  ],
};

/** In metres from the middle of the hall. Rows count downwards, odd numbers are on the left, and galleries are vertical. */
const opera: PretixPlan = {
  name: 'Opera',
  categories: [{ name: 'Stalls' }, { name: 'Gallery' }],
  zones: [
    {
      name: 'Stalls',
      position: { x: 0, y: -1.5 },
      rows: [4, 3, 2, 1].flatMap((name) => [
        row(name, { x: -0.6, y: 0.9 * (4 - name) }, [1, 3, 5, 7], { x: -0.55, y: -0.05 }, () => 'Stalls'),
        row(name, { x: 0.6, y: 0.9 * (4 - name) }, [2, 4, 6, 8], { x: 0.55, y: -0.05 }, () => 'Stalls'),
      ]),
      areas: [stage('Stage', { x: -2.5, y: -3 }, 5, 1.2)],
    },
    ...[-1, 1].map((side) => ({
      name: side < 0 ? 'Left gallery' : 'Right gallery',
      position: { x: 4.2 * side, y: -1.4 },
      rows: ['A', 'B'].map((name, index) =>
        row(name, { x: 0.8 * index * side, y: 0 }, [1, 2, 3, 4, 5], { x: 0, y: 0.55 }, () => 'Gallery'),
      ),
    })),
  ],
};

export const realPlans: readonly RealPlan[] = [
  { plan: playhouse, settings: { prices: { [CENTRE]: 60, [SIDES]: 35 }, blocked: [NOT_AVAILABLE] } },
  { plan: opera, settings: { prices: { Stalls: 80, Gallery: 22.5 } } },
];
