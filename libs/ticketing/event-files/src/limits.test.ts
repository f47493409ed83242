import { expect, it } from 'vitest';
import { HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const times = (count: number, each: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => each(index));
const HALL = 'sections: [{ name: S, rows: 100, seats: 100, price: 5 }]\n';

it.each([
  [
    'overlapping selections',
    `${HALL}blocked: ["S/${times(250, () => '1-100').join()}"]`,
    /line 7: .* limit of 2000000/,
  ],
  ['a merge key without an alias', 'sections:\n  - { <<: stalls }', /line 7: << needs the settings of an anchor/],
  ['an unknown alias', 'description: *new', /line 6: no anchor has the name "new"/],
  ['an alias in its own anchor', 'blocked: &a [*a]', /line 6: with its aliases, the file is longer/],
  [
    'aliases that multiply',
    `a0: &a0 x\n${times(30, (n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`).join('\n')}`,
    /with its aliases/,
  ],
  ['many anchors', `blocked: [${times(20_001, (n) => `&a${n} x`).join()}]`, /limit of 20000/],
  ['too many tokens', `blocked: [${','.repeat(300_000)}]`, /line 6: .* limit of 300000/],
  ['deep nesting', `blocked: ${'['.repeat(100)}${']'.repeat(100)}`, /line 6: .* limit of 64 levels/],
  ['nesting beyond the stack', `blocked:\n${'- '.repeat(20_000)}`, /limit of 64 levels/],
])('refuses an event file with %s', (_, settings, problem) => {
  expect(problemsOf(HEAD + settings)).toEqual([expect.stringMatching(problem)]);
});

it.each([
  ['deep nesting', 'a.json', `{"zones":${'['.repeat(100)}`, 'limit of 64 levels'],
  ['too many values', 'a.json', `{"zones":[${'0,'.repeat(3_000_000)}0]}`, 'limit of 3000000'],
  ['too many lines', 'a.csv', `seat,price\n1,5${'\r'.repeat(4_000_000)}`, 'limit of 4000000 lines'],
  ['too many cells', 'a.csv', `seat,price\n1,5${','.repeat(4_000_000)}`, 'limit of 4000000'],
  ['too many columns', 'a.csv', `seat,price,${times(199, String).join()}`, 'limit of 200'],
])('refuses a plan with %s', (_, name, text, problem) => {
  expect(problemsOf(`${HEAD}plan: ${name}`, { [name]: text })).toEqual([expect.stringContaining(problem)]);
});

it('stops reading a plan after 1,000 problems', () => {
  const plan = `{"zones":[{"rows":[{"row_number":1,"seats":[\n${times(200_000, () => '{}').join(',\n')}]}]}]}`;
  const problems = problemsOf(`${HEAD}plan: a.json`, { 'a.json': plan });
  expect([problems.length, problems.at(-1)]).toEqual([1000, expect.stringContaining('a.json, line 501: ')]);
});

// Spelling out these ranges would exceed the time limit of a test.
it('does not spell out ranges that are longer than what they name', () => {
  const sections = times(4000, (n) => `{ name: S${n}, rows: 1, seats: 200000, frontRows: [1], price: 5 }`);
  const blocked = times(4000, (n) => `Far/${n + 1}/1-199999`);
  const far = '{ name: Far, rows: 4000, seats: "1, 007, 50, 199999, 200000", price: 5 }';
  const { hall } = parseTexts(`${HEAD}sections: [${far}, ${sections.join()}]\nblocked: [${blocked.join()}]`);
  expect(hall.seats.slice(0, 5).map((seat) => seat.blocked)).toEqual([true, false, true, true, false]);
});
