// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { exportEvent } from './export-event.ts';
import type { ParsedEvent } from './parse-event.ts';
import { EventFileError } from './problems.ts';
import { HEAD, parseTexts } from './testing/parse-texts.ts';

type Files = Record<string, string>;

const SECTIONS = `${HEAD}venue: { name: Barn }
sections:
  - &pit { name: Pit, rows: A-C, seats: "1-4, 4a", frontRows: [2], aisles: [0] }
  - { <<: *pit, name: Box, category: Best, price: 9.50 }
prices: { Pit: 5, Pit/A-B/1-2: 7 }
standing: [{ name: Floor, capacity: 3, price: 0 }]
blocked: [Box/B]
flags: { wheelchair: [Pit/C/1] }
`;
const LIST =
  'section,row,seat,price,x,y,flags\nPit,A,1,5.50,0,0,\nPit,A,2,5.50,1,0,wheelchair\nBox,1,1,9,0,-2.5,blocked\n';
const planOf = (zone: string, rows: readonly string[], seats: readonly string[], category: string) =>
  JSON.stringify(
    {
      categories: [{ name: category, color: '#fff' }],
      zones: [
        {
          name: zone,
          rows: rows.map((row, y) => ({
            row_number: row,
            seats: seats.map((seat, x) => ({ seat_number: seat, position: { x, y }, category })),
          })),
          areas: [{ shape: 'rectangle', rectangle: { width: 4, height: 1 }, text: { text: 'Stage' } }],
        },
      ],
    },
    null,
    1,
  );

/** Returns whether the files were accepted. */
function expectEventOrProblems(yaml: string, files: Files): boolean {
  let event: ParsedEvent;
  try {
    event = parseTexts(yaml, files);
  } catch (error) {
    if (!(error instanceof EventFileError)) throw error;
    expect(error.problems).not.toEqual([]);
    for (const { file, line, message } of error.problems) {
      const lines = (files[file] ?? yaml).split(/\r\n?|\n/).length;
      if (line === null) expect(message).toMatch(/is missing|no seats|JSON|UTF-8/);
      else expect(line >= 1 && line <= lines, `line ${line}: ${message}`).toBe(true);
    }
    return false;
  }
  const exported = Object.fromEntries(exportEvent(event));
  const again = parseTexts(String(exported[`${event.details.eventId}.yaml`]), exported);
  const stored = ({ details, hall }: ParsedEvent): unknown => JSON.parse(JSON.stringify({ details, hall }));
  expect(stored(again)).toEqual(stored(event));
  return true;
}

const piece = fc.constantFrom(
  ...'-,;:/"\'#*&[]{}=. \n\t0 19Aé“'.split(''),
  '',
  '999999',
  '<<: ',
  'null',
  '1e9',
  'Total',
);
const edited = (text: string) =>
  fc
    .array(fc.tuple(fc.nat(text.length), fc.nat(3), piece), { minLength: 1, maxLength: 3 })
    .map((edits) => edits.reduce((all, [at, cut, added]) => all.slice(0, at) + added + all.slice(at + cut), text));

describe('any edit gives problems with their lines, or an event whose export is the same', () => {
  it.each([
    ['an event file', SECTIONS, (text: string) => expectEventOrProblems(text, {})],
    ['a seat list', LIST, (text: string) => expectEventOrProblems(`${HEAD}plan: a.csv`, { 'a.csv': text })],
    [
      'a plan',
      planOf('Pit', ['A', 'B'], ['1', '2'], 'Best'),
      (text: string) => expectEventOrProblems(`${HEAD}plan: a.json\nprices: { Best: 5 }`, { 'a.json': text }),
    ],
  ])('%s', async (_, original, check) => {
    expect(check(original)).toBe(true);
    await fc.assert(
      fc.property(edited(original), (text) => void check(text)),
      { numRuns: 300 },
    );
  });
});

describe('any labels are exported as they are', () => {
  const odd = [
    'Total',
    'Sum',
    'Pit Total',
    '1.0',
    '1. Mai',
    '2-Jan',
    '1-10',
    '#N/A',
    '=1',
    '-5',
    '"A"',
    '“Loge”',
    'null',
    '~',
  ];
  const label = fc
    .tuple(
      fc.constantFrom('', '', '', "'"),
      fc.oneof(fc.constantFrom(...odd, '1', '10', '11', '2', '3'), fc.string({ maxLength: 4 })),
    )
    .map((parts) => parts.join(''));
  const labels = fc.uniqueArray(label, { minLength: 1, maxLength: 3 });

  it('from sections', async () => {
    await fc.assert(
      fc.property(label, labels, labels, label, (name, rows, seats, category) => {
        const section = { name, rows: rows.join(), seats: seats.join(), category, price: 5 };
        expectEventOrProblems(`${HEAD}venue: ${JSON.stringify({ name })}\nsections: [${JSON.stringify(section)}]`, {});
      }),
      { numRuns: 200, examples: [['Pit', ['1', '10', '2'], ['1', '11', '3'], 'Best']] },
    );
  });

  it('from a plan', async () => {
    await fc.assert(
      fc.property(label, labels, labels, (zone, rows, seats) => {
        expectEventOrProblems(`${HEAD}plan: a.json\nprices: { Best: 5 }`, {
          'a.json': planOf(zone, rows, seats, 'Best'),
        });
      }),
      { numRuns: 200, examples: [['Pit', ['A', ''], ['1']]] },
    );
  });
});

it.each([
  ['only standing room', 'plan: a.json\nstanding: [{ name: Floor, capacity: 2, price: 5 }]'],
  ['seats without positions', 'plan: a.csv\ndrawing: a.json'],
])('exports a drawing with %s', (_, settings) => {
  const files = { 'a.json': planOf('Pit', [], [], 'Best'), 'a.csv': 'seat,price\n1,5' };
  expect(expectEventOrProblems(HEAD + settings, files)).toBe(true);
});
