import { CommandError, InputError, OperationError } from '@seatlog/runtime';
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { parseStages, parseThreshold, stagesText, thresholdText } from '../run/plan/load-plan.ts';
import { listText, splitList } from '../run/plan/typed-lists.ts';
import { planRequest } from '../server/plan-request.ts';
import { BUYER_OPTIONS, LOAD_OPTIONS, type OptionName, SHOP_OPTIONS } from './load-options.ts';
import { settingValues, understood } from './option-values.ts';
import { planStudy } from './plan-study.ts';
import { parseStudy } from './study-file.ts';

// The fingerprint of each plan would start Git. It stays a real one, because later files of this worker get it too.
vi.mock(import('../run/machine/fingerprint.ts'), async (importOriginal) => {
  const once = (await importOriginal()).fingerprint();
  return { fingerprint: () => once };
});

const plan = (text: string) => planStudy(parseStudy(text, 's.yaml'), { overrides: [], command: '' }).plan;
/** The option is in line 3. */
const withOption = (line: string): string =>
  `seed: 1\n${/^(rate|stages|fans)/.test(line) ? 'apis: 1' : 'fans: 9'}\n${line}\n`;

it.each([
  ['partitions: 1 2 4', 'has a space between digits'],
  ['partitions: [1, 2 4]', 'has a space between digits'],
  ['partitions: 1 128', 'has a space between digits'],
  ['rate: 10 200', 'has a space between digits'],
  ['fans: 12 000', 'has a space between digits'],
  ['stages: 5s:1 000', 'has a space between digits'],
  ['threshold: p99Ms<1 500', 'has a space between digits'],
  ['workers: 1,,2', 'must be an integer'],
  ['rate: 50,100', 'write 50100 for one value, or "50, 100" for a list'],
  ['rate: 500, 1,500', '"1,500" is ambiguous'],
  ['seats: 100,000', 'write 100000 for one number'],
  ['seats: [10,000]', 'write 10000 for one number'],
  ['duration: 1,5m', 'write 1.5m for one value, or "1m, 5m" for a list'],
  ['think: 0,5s', 'write 0.5s for one value'],
  ['think: 3', '"3" needs a unit'],
  ['work-per-seat: [0, 0.04]', '"0.04" needs a unit'],
  ['provider-latency: 2', 'needs a unit'],
  ['patience: 200', 'needs a unit'],
  ['duration: 10', 'needs a unit'],
  ['stages: 10:5', 'use a unit'],
  ['work-per-seat: 0.4ms', 'in whole ms'],
  ['think: 0.0001ms', 'in whole ms'],
  ['replica-distance: 0.03', 'in whole ms'],
  ['session-timeout: 9', 'from 500ms'],
  ['threshold: failedBuyerShare<1', 'write 1% or 100%'],
  ['threshold: failedBuyerShare<0.5', 'write 0.5% or 50%'],
  ['threshold: failedBuyerShare<0.1', 'write 0.1% or 10%'],
  ['threshold: failedBuyerShare<5', 'write 5%'],
  ['mix: [pairs=0, pairs=1]', 'has "pairs" twice'],
  ['seconds: [5, 10]', 'cannot be used with --fans'],
])('refuses %j with its line', (line, message) => {
  const text = withOption(line);
  let refusal = '';
  try {
    plan(text);
  } catch (error) {
    refusal = `${(error as Error).message}; ${(error as OperationError).hint}`;
  }
  expect(refusal).toMatch(/^s\.yaml, line 3: /);
  expect(refusal).toContain(message);
});

it.each([
  ['rate: 200,800', 'rate: [200, 800]'],
  ['rate: 50, 100', 'rate: [50, 100]'],
  ['partitions: 6,128', 'partitions: [6, 128]'],
  ['seats: 1e4', 'seats: 10000'],
  ['work-per-seat: 0,50ms', 'work-per-seat: [0ms, 50ms]'],
  ['think: 1.5 seconds', 'think: 1.5s'],
  ['duration: 1m 30s', 'duration: 90s'],
  ['session-timeout: 9000', 'session-timeout: 9s'],
  ['replica-distance: two-regions', 'replica-distance: 30ms'],
  ['stages: 1m:20/s; 500ms:20–2', 'stages: [60s:20, 0.5s:20-2]'],
  ['threshold: [failedBuyerShare<0.01, failedShare<=0]', 'threshold: [failedBuyerShare<1%, failedShare<=0%]'],
  ['threshold: p99Ms < 2, failedBuyerShare<7 %', 'threshold: [p99Ms<2ms, failedBuyerShare<7%]'],
])('the file of a run has %j as %j', (line, expected) => {
  const { file = '' } = plan(withOption(line)).load ?? {};
  expect(file).toBe(withOption(expected));
  expect(plan(file).cells).toEqual(plan(withOption(line)).cells);
});

it('refuses a long list before it reads its values', () => {
  expect(() => plan(`rate: 5\nworkers: [${'1, '.repeat(201)}]`)).toThrow('line 2: --workers: a list has at most 200');
});

it('refuses a shared value that every question overrides', () => {
  expect(() => plan('rate: 5\nworkers: many\nquestions:\n  a: { workers: 1 }')).toThrow('line 2: --workers must be');
});

it('a stage with one rate holds it', () => {
  expect(parseStages('3s:40, 8s:2, 3s:2-60')).toEqual([
    [3, 40, 40],
    [8, 2, 2],
    [3, 2, 60],
  ]);
});

it("the console's lists stay lists, and its times need their unit", () => {
  const sale = (settings: object) => planRequest(undefined, { level: 'ticketing', ...settings }).plan;
  const { dimensions, command } = sale({ rate: ['50', '100'], workers: ['1', '2'] });
  expect(dimensions.map(({ values }) => values.join())).toEqual(['50,100', '1,2']);
  expect(command).toContain("--rate '50, 100' --workers 1,2");
  expect(() => sale({ rate: ['5'], 'work-per-seat': ['50'] })).toThrow('needs a unit');
  expect(() => sale({ rate: ['5'], partitions: ['1 2'] })).toThrow('has a space between digits');
});

it('numbers with any separators are read as these numbers, or are refused', () => {
  const separator = fc.constantFrom(',', ', ', ' ,', ' ', '\u00a0', '\t', ';', ',,', '/');
  const items = fc.array(fc.tuple(fc.integer({ min: 1, max: 999 }), separator), { minLength: 1, maxLength: 4 });
  return fc.assert(
    fc.property(items, (pairs) => {
      const numbers = [...new Set(pairs.map(([number]) => number))];
      const value = pairs.flat().slice(0, -1).join('');
      const read = unlessRefused(() => understood({ name: 'seats', value }).value);
      expect([undefined, numbers.join(', ')]).toContain(read);
    }),
    { numRuns: 1000 },
  );
});

it('splits the list that it has joined', () => {
  const value = fc
    .tuple(fc.integer({ min: 1, max: 999 }), fc.constantFrom('', 's', 'ms'))
    .map((parts) => parts.join(''));
  return fc.assert(
    fc.property(fc.array(value, { minLength: 1, maxLength: 4 }), (values) => {
      expect(splitList(listText(values), () => true)).toEqual(values);
    }),
  );
});

it('a positive time is read as that time, or is refused', () =>
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 999 }), fc.nat(7), fc.constantFrom('', 'ms', 's'), (digits, shift, unit) => {
      const amount = (digits / 10 ** shift).toFixed(shift);
      for (const name of ['work-per-seat', 'replica-distance', 'think', 'provider-latency'] as const) {
        const [ms] = unlessRefused(() => settingValues(name, name, `${amount}${unit}`)) ?? [];
        if (ms !== undefined) expect(Number(ms) / (Number(amount) * (unit === 's' ? 1000 : 1))).toBeCloseTo(1, 2);
      }
    }),
    { numRuns: 500 },
  ));

it('reads the stages and the thresholds that it writes', () => {
  const amount = fc.integer({ min: 1, max: 99_999 }).map((thousandths) => thousandths / 1000);
  const curve = fc.array(fc.tuple(amount, amount, amount), { minLength: 1 });
  return fc.assert(
    fc.property(curve, fc.constantFrom('p99Ms', 'lost'), amount, (stages, name, limit) => {
      expect(parseStages(stagesText(stages))).toEqual(stages);
      const threshold = { name, operator: '<=', limit } as const;
      expect(parseThreshold(thresholdText(threshold))).toEqual(threshold);
    }),
  );
});

it('understands any text of an option as it understands its own result, or refuses it', () => {
  const names = (Object.keys({ ...BUYER_OPTIONS, ...SHOP_OPTIONS }) as OptionName[]).filter(
    (name) => LOAD_OPTIONS[name].value !== undefined,
  );
  const part = fc.constantFrom(...'0 1 5 125 000 . , : - s ms m e % [ ] p99Ms< aShare< all'.split(' '), ' ');
  return fc.assert(
    fc.property(fc.constantFrom(...names), fc.array(part, { maxLength: 6 }), (name, parts) => {
      const entry = unlessRefused(() => understood({ name, value: parts.join('') }));
      if (entry !== undefined) expect(understood(entry)).toEqual(entry);
    }),
    { numRuns: 3000 },
  );
});

function unlessRefused<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if ([InputError, OperationError, CommandError].some((type) => error instanceof type)) return undefined;
    throw error;
  }
}
