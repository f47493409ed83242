import { InputError } from '@seatlog/runtime';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { optionsOf } from './entries.ts';
import { BUYER_OPTIONS, type Entry, LOAD_OPTIONS, type OptionName, SHOP_OPTIONS } from './load-options.ts';
import { parseStudy, type Question, studyText } from './study-file.ts';

const optionsIn = (text: string) => optionsOf(parseStudy(text, 's.yaml').entries);

it.each([
  ['rate: 10.000\nseed: 007', { rate: '10.000', seed: '007' }],
  ['rate: [50, 100]\nworkers:\n  - 1\n  - 2', { rate: '50, 100', workers: '1, 2' }],
  [
    'fault: kill-leader@5s\nthreshold: [p99Ms<1s, "failed<1"]',
    { fault: ['kill-leader@5s'], threshold: ['p99Ms<1s', 'failed<1'] },
  ],
  ['crowd: yes\nweb: false\nno-fsync: true', { crowd: true, 'no-fsync': true }],
  ['mix: { pairs: 0, popular: 30% }', { mix: 'pairs=0,popular=30%' }],
  ['workers: &some [1, 2]\npartitions: *some', { workers: '1, 2', partitions: '1, 2' }],
  ['fault: kill-worker@1s, kill-api@2s', { fault: ['kill-worker@1s', 'kill-api@2s'] }],
  ['threshold: p99Ms<1s,failed<1', { threshold: ['p99Ms<1s', 'failed<1'] }],
  ['workers: 3\n<<: [{ workers: 1, rate: 5 }, { rate: 6, apis: 2 }]', { workers: '3', rate: '5', apis: '2' }],
  ['{"rate": 5, "acks": [1, "all"]}', { rate: '5', acks: '1, all' }],
])('keeps the values of %j as the command line would have them', (text, options) => {
  expect(optionsIn(text)).toEqual(options);
});

it('a question takes the options of another through a merge key, and keeps a quoted #', () => {
  const text =
    'questions:\n  a: &a { rate: 5, workers: 2 }\n  b:\n    <<: *a\n    rate: 9\n    question: "Sale #2?" #two';
  const [, second] = parseStudy(text, 's.yaml').questions;
  expect([second?.question, optionsOf(second!.entries)]).toEqual(['Sale #2?', { rate: '9', workers: '2' }]);
});

it('takes a sentence as the name of a question', () => {
  expect(parseStudy('questions:\n  Wie groß?:\n  ../..: {}', 's.yaml').questions).toMatchObject([
    { name: 'wie-gross', question: 'Wie groß?' },
    { name: 'question-2', question: '../..' },
  ]);
});

it.each([
  ['', 'line 1: a study maps options'],
  ['rate: 5\nworker: 2', 'line 2: Unknown option worker. Did you mean workers?'],
  ['rate: 5\nrate: 6', 'line 2: "rate" is set twice'],
  ['rate: 5\nworkers:', 'line 2: workers is empty'],
  ['rate: 5\nworkers: []', 'line 2: workers is empty'],
  ['stages:\n  - 1s:5\n  - 2s: 5', 'line 3: an item of stages has a space after its colon; remove it'],
  ['rate: 5\nquestion: Will sale #2 hold?', 'line 2: # begins a comment in this question'],
  ['rate: [500, 1,500]', 'line 1: "1,500" is ambiguous'],
  ['rate: 5\nworkers: *some', 'line 2: no value above has the anchor "some"'],
  ['questions: &all\n  a: *all', 'line 2: no value above'],
  ['rate: 5\n<<: 5', 'line 2: << needs a map'],
  [`rate: &a ${'1'.repeat(9000)}\nworkers: [${'*a,'.repeat(200)}]`, 'line 2: with its aliases, the file is larger'],
  ['rate: 5\ncrowd: maybe', 'line 2: crowd: '],
  ['rate: 5\n\tworkers: 2', 'line 2: '],
  ['rate: 5\nquestions:\n  - workers: 2', 'line 2: questions maps the name'],
  ['questions:\n  workers: [1, 2]', 'line 2: "workers" is under questions'],
  ['questions:\n  a:\n    junit: a.xml', 'line 3: junit belongs to the whole study'],
  ['questions:\n  a:\n  A:', 'line 3: two questions have the name a'],
  [`questions:\n${Array.from({ length: 31 }, (_, at) => `  q${at}:\n`).join('')}`, 'line 32: a study has at most 30'],
])('refuses %j', (text, message) => {
  expect(() => parseStudy(text, 's.yaml')).toThrow(`s.yaml, ${message}`);
});

const text = fc.oneof(
  fc.constantFrom('null', '~', 'true', '1e3', '1.50', '- a', 'a: b #c'),
  fc.stringMatching(/^[!-~]([ -~]*[!-~])?$/),
);
const names = Object.keys({ ...BUYER_OPTIONS, ...SHOP_OPTIONS }) as OptionName[];
const entry = fc
  .constantFrom(...names)
  .chain(
    (name): fc.Arbitrary<Entry> =>
      fc.record({ name: fc.constant(name), value: LOAD_OPTIONS[name].value ? text : fc.boolean() }),
  )
  // A comma before a name would begin a second fault or threshold.
  .filter(({ name, value }) => !(LOAD_OPTIONS[name].isRepeatable && /,\s*[a-z]/i.test(String(value))));
const entries = fc.array(entry, { minLength: 1 });

it('reads the same options from the file that it writes', () => {
  const essence = ({ name, entries: own }: Question) => [name, optionsOf(own.filter(isLast(own)))];
  const isLast = (all: readonly Entry[]) => (one: Entry) =>
    LOAD_OPTIONS[one.name].isRepeatable ?? all.findLast(({ name }) => name === one.name) === one;
  return fc.assert(
    fc.property(entries, fc.array(entries, { maxLength: 3 }), (shared, own) => {
      const questions = own.map((one, index) => ({ name: String(9 - index), question: null, entries: one }));
      const study = { name: 's', question: null, comment: '# A\n', entries: shared, questions };
      const read = parseStudy(studyText(study), 's.yaml');
      expect([read, ...read.questions].map(essence)).toEqual([study, ...questions].map(essence));
    }),
  );
});

it('reads any text, or names a line of it', () => {
  const parts = ['rate', 'fault', 'mix', 'crowd', 'questions', 'question', '<<', ': ', ':', '\n', '  ', '- ', '? '];
  const part = fc.constantFrom(
    ...parts,
    ...'[ ] { } , " # |'.split(' '),
    '&a ',
    '*a',
    '!!binary ',
    '!!set ',
    '---',
    '5',
  );
  return fc.assert(
    fc.property(fc.array(part, { maxLength: 30 }), (chosen) => {
      try {
        parseStudy(chosen.join(''), 's.yaml');
      } catch (error) {
        expect(error).toBeInstanceOf(InputError);
        expect((error as Error).message).toMatch(/^s\.yaml, line [1-9]/);
      }
    }),
    { numRuns: 1000 },
  );
});
