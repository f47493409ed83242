import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { parseThreshold } from '../../run/plan/load-plan.ts';
import { defaultSettings, settingDefinitions } from '../../run/plan/settings.ts';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import type { FoundPace } from '../../run/run-folder/rehearsal.ts';
import { normal } from '../../run/statistics/difference.ts';
import { NEVER_MS } from '../../run/statistics/numbers.ts';
import { summarizeRun } from '../../run/statistics/summarize-run.ts';
import { disturbed, outcome, syntheticList, syntheticRun, withLatency } from '../../run/testing/synthetic-run.ts';
import { defaultLimits } from '../../sale/verdict/default-limits.ts';
import { withEffect } from '../../sale/verdict/sale-verdict.ts';
import { faultLabel } from '../labels.ts';
import { renderReport, reportFormats, terminalReport } from '../render-report.ts';
import { junitReport, resultRows } from './data.ts';
import { compareLoads } from './gate.ts';
import { loadResultOf, markOf } from './result.ts';

function sale(counts: Partial<Attempt['buyers']> = {}, confirmP99Ms = 100): Partial<Attempt> {
  const { turnedAway = 0, failed = 0, lost = 0, unfinished = 0 } = counts;
  return {
    check: 'full',
    buyers: { ticket: 10_000 - turnedAway - failed - lost - unfinished, turnedAway, failed, lost, unfinished },
    figures: { confirmP99Ms, noTicketMs: 5200 },
    verdict: { lost: outcome(lost), oversold: outcome(0) },
    defaultLimits: defaultLimits(defaultSettings),
  };
}

function withLimits(run: Run, ...limits: string[]): Run {
  return { ...run, plan: { ...run.plan, load: { thresholds: limits.map(parseThreshold), settleMs: 0 } } };
}

function loadTest(...repeats: Partial<Attempt>[]): Run {
  const { plan, attempts } = syntheticRun({}, ({ round }) => ({ ...sale(), ...repeats[round - 1] }), repeats.length);
  const own = attempts.filter(({ twin }) => !twin);
  const load = { thresholds: [], settleMs: 0 };
  return { plan: { ...plan, level: 'ticketing', order: own, load }, attempts: own, capacities: [] };
}

function verdictOf(run: Run): string {
  const result = loadResultOf(run);
  return `${result.exitCode} ${markOf(result)} ${result.verdict.join(' ')}`;
}

const fault = { name: 'kill-leader', atMs: 2000, leaderlessMs: 0, wholeMs: 0, killed: ['broker-1'] };
const lost = {
  ...sale({ lost: 2 }),
  verdict: { lost: { ...outcome(2), examples: ['o1'] } },
  shop: { acks: [], acksOfLost: ['all'], partitions: 1 },
};
const rehearsal = { seats: { bought: 100, free: 0, held: 0 }, errors: [] };
const fans = (figures: Record<string, number>): Partial<Attempt> => ({
  figures,
  rehearsal,
  defaultLimits: defaultLimits({ ...defaultSettings, profile: 'fans' }),
});

it.each<[Partial<Attempt>, RegExp]>([
  [
    sale({ turnedAway: 30, failed: 100 }),
    /^0 ✓ All limits were met\. Of 10,000 buyers, 9,870 got a ticket, 30 were turned away, 100 failed and 0 were lost\.$/,
  ],
  [
    sale({ failed: 101 }, NEVER_MS),
    /^99 ✗ 2 of 4 limits were missed: failed buyers \(1\.01 %\) and p99 to the ticket \(never\)\./,
  ],
  [sale({}, 2001), /^99 ✗ 1 of 4 limits was missed/],
  [lost, /^1 ✗ The check failed\..* 2 were lost\. 2 accepted orders were lost with acks=all\. For example: o1\./],
  [{ ...sale({ unfinished: 3 }), verdict: { lost: outcome(null) } }, /^1 ✗ .* 0 failed and 3 were still waiting\./],
  [{ fault }, /^0 ✓ All limits were met\. Leader killed: no ticket for 5\.2 s\. Of 10,000 buyers/],
  [{ fault: { ...fault, wasController: true } }, /hit the active controller/],
  [{ fault: { ...fault, name: 'kill-two', lostQuorum: true } }, /took the quorum of the controllers/],
  [
    { figures: { noCaptureMs: 16_000 }, timeline: [{ type: 'capture', fromMs: 0, toMs: 16_000, text: '' }] },
    /From second 0, there was no capture of a payment for 16 s\.$/,
  ],
  [{ figures: { connectionLimit: 512, heldBackBuyers: 900 } }, /^0 ! .*900 of 10,000 buyers found all 512 connections/],
  [{ generatorDelayP99Ms: 100.3 }, /^0 ✓/],
  [{ generatorDelayP99Ms: 101 }, /^0 ! .*The generator was 101 ms late/],
  [disturbed, /^0 ! .*Other programs used 45 % of the machine/],
  [{ fault: { ...fault, noEffect: 'why' } }, /^2 ! .*The test is inconclusive/],
  [fans({ allTakenMs: 30_000, soldOutMs: 30_000 }), /^0 ✓ .*sold out after 30 s/],
  [fans({ pageP99Ms: 2100 }), /^99 ✗ .*Missed limit: p99 of loading the page 2\.1 s, required at most 2 s/],
])('L8 the verdict hides no failure: %#', (attempt, expected) => {
  expect(verdictOf(loadTest(attempt))).toMatch(expected);
});

it.each<[Partial<Attempt>, string[], number]>([
  [sale({}, 3000), ['confirmP99Ms<4s'], 0],
  [sale({}, 3000), ['p99Ms<4s'], 99],
  [
    { ...sale({ failed: 400 }), figures: { confirmP95Ms: 9, confirmP99Ms: NEVER_MS } },
    ['failedBuyers<500', 'confirmP95Ms<1s'],
    0,
  ],
  [{ verdict: { lost: outcome(2, 'possible') } }, [], 1],
  [{ verdict: { lost: outcome(2, 'possible') } }, ['lost<=2'], 0],
  [{ verdict: { lost: outcome(2) } }, ['lost<=2'], 1],
])('a limit of the user replaces the default of its kind: %#', (attempt, limits, exitCode) => {
  expect(loadResultOf(withLimits(loadTest(attempt), ...limits)).exitCode).toBe(exitCode);
});

it('L8 names the relaxed limits beside a pass with failed buyers', () => {
  const attempt = { ...sale({ failed: 400 }), figures: { confirmP50Ms: 9, confirmP99Ms: NEVER_MS } };
  const [headline] = loadResultOf(withLimits(loadTest(attempt), 'failedBuyerShare<50%', 'confirmP50Ms<15s')).verdict;
  expect(headline).toMatch(
    /^All limits were met.* 400 failed.* require failed buyers below 50 % and p50 .* below 15 s\.$/,
  );
});

it('L8 shows each gap between tickets in the timeline, and names the longest without a fault too', () => {
  const ticketGaps = [
    { fromMs: 53_000, toMs: 60_000 },
    { fromMs: 2000, toMs: 8500 },
    { fromMs: 9000, toMs: 9200 },
  ];
  const { timeline, verdict } = loadResultOf(loadTest({ ticketGaps }));
  expect(timeline).toMatchObject([ticketGaps[1], ticketGaps[0]].map((gap) => ({ ...gap, type: 'no-ticket' })));
  expect(verdict).toContain('From second 53, there was no ticket for 7 s.');
});

describe('the headline of a test with a fault from 10 s to 15 s', () => {
  /** The pauses are in seconds, as in `1-2 10-15`. */
  const resultOf = (name: string, tickets: string, captures: string) => {
    const spans = (text: string) =>
      [...text.matchAll(/([\d.]+)-([\d.]+)/g)].map(([, from, to]) => ({
        fromMs: 1000 * Number(from),
        toMs: 1000 * Number(to),
      }));
    const timeline = spans(captures).map((span) => ({ ...span, type: 'capture', text: '' }) as const);
    const noTicketMs = Math.max(...spans(tickets).map(({ fromMs, toMs }) => toMs - fromMs));
    const own = { ...fault, name, spans: [{ name, fromMs: 10_000, toMs: 15_000 }] };
    const figures = { confirmP99Ms: 100, noTicketMs };
    return loadResultOf(loadTest({ fault: own, figures, ticketGaps: spans(tickets), timeline }));
  };
  const NONE = 'no unusual pause between tickets';
  const other = (second: number, what: string): string =>
    `From second ${second}, there was no ${what}. That does not count as a cost of the fault.`;

  it.each<[string, Parameters<typeof resultOf>, string, string[]]>([
    ['a pause that it began', ['kill-leader', '9.9-15 1-2', ''], 'no ticket for 5.1 s', []],
    ['a short one in a smooth sale', ['kill-leader', '10-10.7 1-1.2 3-3.2', ''], 'no ticket for 700 ms', []],
    [
      'a longer one before it',
      ['kill-leader', '1-8 10-12', ''],
      'no ticket for 2 s',
      ['From second 1, there was no ticket for 7 s.'],
    ],
    ['only one before it', ['kill-leader', '1-8', ''], NONE, [other(1, 'ticket for 7 s')]],
    ['only one long after it', ['kill-leader', '30-33', ''], NONE, [other(30, 'ticket for 3 s')]],
    [
      'one that went on',
      ['kill-leader', '4-13', ''],
      'no ticket for 3 s',
      ['From second 4, there was no ticket for 9 s.'],
    ],
    ['the ordinary gap', ['kill-worker', '11-11.389', ''], NONE, []],
    ['the gaps of slow batches', ['kill-worker', '11-11.9 2-2.8 5-5.8', ''], NONE, []],
    [
      'captures that gave way before it and after it',
      ['kill-leader', '10-11', '2-9 10-17.29'],
      'no ticket for 1 s',
      [other(10, 'capture of a payment for 7.29 s')],
    ],
    [
      'a paused relay',
      ['pause:outbox-relay:5s', '11-11.2', '10-15.2'],
      `${NONE}, and no capture of a payment for 5 s`,
      [],
    ],
    [
      'a paused seat projector',
      ['pause:seat-projector:5s', '11-11.8', ''],
      `${NONE}, and an outage of the live seat map, which the test does not measure`,
      [],
    ],
  ])('L8 has only what the fault has cost, with %s', (_, test, cost, remarks) => {
    const [headline, ...others] = resultOf(...test).verdict;
    expect(headline).toContain(`: ${cost}. Of`);
    expect(others).toEqual(remarks);
  });
});

it.each([
  ['kill-worker+kill-redis', 'Worker killed and Redis killed'],
  ['kill:broker-1:6s@3s+kill:broker-2@3s', 'broker-1 killed for 6 s at 3 s and broker-2 killed at 3 s'],
  [
    'hold-followers@2s+kill-api@9s+kill-leader',
    'Followers held back at 2 s, then leader killed and booking API killed at 9 s',
  ],
  ['Pause:Booking-API:2s', 'booking-api paused for 2 s'],
  ['Hold-Followers:10MB', 'Followers held back (10MB)'],
])('the fault %s is called "%s"', (typed, label) => {
  expect(faultLabel(settingDefinitions.fault.parse(typed))).toBe(label);
});

it('the headline of a rehearsal names the limits that it missed', () => {
  expect(loadResultOf(loadTest(fans({ pageP99Ms: 2100, errorFans: 151 }))).verdict[0]).toMatch(
    /^2 of \d+ limits were missed: (?=.*fans who saw an error \(151\))(?=.*p99 of loading the page \(2\.1 s\))/,
  );
});

it('a rehearsal has one time to the ticket, which is that of the fans', () => {
  const report = terminalReport(loadTest(fans({ payToTicketP50Ms: 900, payToTicketP99Ms: 4620, confirmMaxMs: 3040 })));
  expect(report).toContain('99 % within 4.62 s');
  expect(report).not.toMatch(/To the ticket|3\.04 s/);
});

it('says that the peak backlog leaves out the lost orders, which the progress has counted', () => {
  expect(terminalReport(loadTest({ ...lost, figures: { maxBacklog: 11 } }))).toMatch(/11 +orders besides the 2 lost/);
});

it('leaves out a column that no member has a figure for', () => {
  const partitions = [{ name: '0', share: 1, records: 9, leader: null, acknowledgement: null, wait: null }];
  const members = { workers: [], partitions, brokers: [], apis: [] };
  expect(terminalReport(loadTest({ members }))).toMatch(/partition +records +share\n +0 +9 +100 %\n/);
});

it('gives declined cards as a reason only if they turned buyers away', () => {
  const reportOf = (turnedAway: number) =>
    terminalReport(
      loadTest({
        ...sale({ turnedAway }),
        counts: { ...loadTest({}).attempts[0]!.counts, refused: { PAYMENT_DECLINED: 9 } },
        figures: { soldOutBuyers: 66 },
      }),
    );
  expect(reportOf(66)).toMatch(/66 found no free seat\n/);
  expect(reportOf(75)).toContain('66 found no free seat and 9 cards declined');
});

it('the default time to the ticket includes the simulated delay of one order', () => {
  const settings = { ...defaultSettings, 'work-per-seat': 40, 'replica-distance': 30, 'provider-latency': 500 };
  expect(defaultLimits(settings).at(-1)).toMatchObject({ name: 'confirmP99Ms', limit: 2640 });
});

it('a stored test without outcomes claims neither outcomes nor limits', () => {
  const run = loadTest({ figures: { failedBuyers: 7 } });
  const { buyers: _, defaultLimits: __, ...stored } = run.attempts[0]!;
  expect(loadResultOf({ ...run, attempts: [stored] })).toMatchObject({
    verdict: ['The check passed. Of 10,000 buyers, 7 failed. Of 10,000 accepted orders, 0 were lost.'],
    buyers: null,
    thresholds: [],
  });
});

it('does not take a stored test without a timeline for one without events', () => {
  const conditionsOf = (attempt: Partial<Attempt>) => loadResultOf(loadTest(attempt)).conditions.join(' ');
  expect(conditionsOf({})).toContain('did not record');
  expect(conditionsOf({ timeline: [] })).not.toContain('did not record');
});

it('the timeline also has the requests that failed after the last second', () => {
  const [point] = loadTest({}).attempts[0]!.series;
  const series = [{ ...point!, failures: { OVERLOADED: 3 } }];
  const failures = [{ reason: 'OVERLOADED', count: 10, explanation: '' }];
  expect(loadResultOf(loadTest({ series, failures })).timeline).toMatchObject([
    { fromMs: 0, text: '3 requests failed with OVERLOADED.' },
    { fromMs: 1000, text: 'From then on, 7 requests failed with OVERLOADED.' },
  ]);
});

it('only a fault that must lose orders can lack an effect', () => {
  const effectOf = (name: string) => withEffect(fault, { ...defaultSettings, fault: name, acks: '1' }, 0).noEffect;
  expect([effectOf('kill-leader'), effectOf('hold-followers+kill-leader')]).toEqual([
    undefined,
    expect.stringContaining('lost none'),
  ]);
});

const larger = { fans: 9, seats: 18, command: 'seatlog load --fans 9' };

it.each<[Partial<FoundPace>, RegExp]>([
  [{}, /^✓ The pace found is 90 orders.*a step was too high/s],
  [{ limit: 'seats', isLowerBound: true, larger }, /at least 90 orders.*load --fans 9/s],
  [{ pace: null, limit: 'fans', larger }, /No pace held.*load --fans 9/s],
])('a search for the pace begins with its answer: %j', (found, expected) => {
  const steps = [{ pace: 115, seconds: 9, enteredPerSecond: 99, outcome: 'too-high', reason: 'brake' }] as const;
  const foundPace: FoundPace = { pace: 90, heldPerSecond: 100, limit: 'shop', isLowerBound: false, steps, ...found };
  expect(terminalReport(loadTest({ rehearsal: { ...rehearsal, foundPace } }))).toMatch(expected);
});

it('L8 all formats show the same number, and each chart is also a file', async () => {
  const summary = summarizeRun(loadTest({ figures: { sellingMs: 12_970 } }));
  const files = Object.assign(
    {},
    ...(await Promise.all(reportFormats.map((format) => renderReport(summary, format)))),
  ) as Record<string, string>;
  for (const name of ['report.html', 'report.md', 'result.csv', 'result.json']) expect(files[name]).toContain('771');
  expect(terminalReport(summary)).toContain('771');
  const charts = Object.keys(files).filter((name) => name.endsWith('.svg'));
  expect(charts.length).toBeGreaterThan(0);
  for (const name of charts) expect(files[name]).toMatch(/^<svg[^>]* xmlns=/);
  expect(
    Object.values(files)
      .join()
      .match(/NaN|undefined|Infinity/g),
  ).toBeNull();
  expect(files['result.json']!.length).toBeLessThan(3500);
});

describe('a list', () => {
  const slowIf = (isSlow: boolean) => sale({}, isSlow ? 7000 : 300);

  it('L8, L22 names the smallest value that met all limits, and passes', () => {
    const run = syntheticList({ workers: [8, 4, 6] }, ({ workers }) => slowIf(workers < 6));
    expect(verdictOf(run)).toMatch(
      /^0 → The smallest value that met the limits is 6 workers\..* With 4 workers: p99 to the ticket 7 s, .* Of 10,000 buyers/,
    );
    expect(junitReport(loadResultOf(run))).toContain('failures="0"');
    expect(verdictOf(withLimits(run, 'confirmP99Ms<0.2s'))).toMatch(/^99 ✗ No value met the limits/);
  });

  it.each<[Parameters<typeof syntheticList>[0], RegExp, string]>([
    [{ key: ['seat', 'event'] }, /event/, '→ Only the key "seat" met the limits.'],
    [{ acks: ['all', '1', '0'] }, /all/, '→ Only acks=1 and acks=0 met the limits.'],
    [{ mode: ['async', 'sync'] }, /^sync/, '→ Only writes through the log met the limits.'],
    [{ workers: [2, 4] }, /4/, '→ Only 2 workers met the limits.'],
    [{ workers: [2, 3], partitions: [2, 6] }, /2/, '→ Only 3 workers and 6 partitions met the limits.'],
    [{ workers: [4, 2] }, /9/, '✓ Every value met the limits, and the smallest is 2 workers.'],
    [{ key: ['seat', 'user'] }, /9/, '✓ Every value met the limits.'],
  ])('L22 answers in words, in each format: %j', async (matrix, slow, answer) => {
    const run = syntheticList(matrix, (settings) =>
      slowIf(Object.keys(matrix).some((name) => slow.test(String(Reflect.get(settings, name))))),
    );
    expect(terminalReport(run).slice(0, answer.length)).toBe(answer);
    expect(terminalReport(run)).not.toMatch(/--(?!repeats)[a-z]|[2-9]0,000/);
    const sentence = answer.slice(2).replaceAll('"', '');
    const files = await Promise.all((['html', 'md', 'jsonl'] as const).map((format) => renderReport(run, format)));
    for (const text of [...files.map((one) => Object.values(one).join()), junitReport(loadResultOf(run))])
      expect(text.replaceAll(/&#34;|\\?"/g, '')).toContain(sentence);
  });

  it('gives the figure that decided, and says what its limit is', () => {
    const run = syntheticList({ acks: ['all', '1'] }, ({ acks }) => ({
      ...sale(),
      ...withLatency(acks === '1' ? 10 : 160),
    }));
    const report = terminalReport(withLimits(run, 'p99Ms<9s', 'p50Ms<100ms'));
    expect(report).toMatch(
      /^.*\. p50 to the response \(must be below 100 ms\): 160 ms with acks=all, 10 ms with acks=1\./,
    );
    expect(report).toMatch(/must be +below 100 ms .*\n +acks=all +✗ no +✗ 160 ms /);
  });

  it('has the phases and the delay of the provider in the terminal and in Markdown', async () => {
    const stages = [
      { id: 'lock', name: 'seat lock', typicalMs: 1, slowMs: 2 },
      { id: 'payment', name: 'payment', typicalMs: 2510, slowMs: 2600 },
    ] as const;
    const run = syntheticList({ workers: [1, 2], 'provider-latency': [2500] }, () => ({ ...slowIf(true), stages }));
    for (const text of [terminalReport(run), (await renderReport(run, 'md'))['report.md']]) {
      expect(text).toMatch(/value[ |]+payment[ |]*\n.*1 worker[^\n]* 2\.51 s/s);
      expect(text).toContain('Payment provider: simulated, with a latency of 2.5 s.');
    }
  });

  it('names each combination that no smaller one makes needless', () => {
    const matrix = { workers: [2, 3, 4], partitions: [4, 6], key: ['seat', 'event'] };
    const run = syntheticList(matrix, ({ workers, partitions, key }) =>
      slowIf(key === 'event' || workers * partitions < 16),
    );
    expect(loadResultOf(run).comparison?.answer).toEqual([
      '--workers 3 --partitions 6 --key seat',
      '--workers 4 --partitions 4 --key seat',
    ]);
  });

  it('requires a value to meet the limits in each of its repeats', () => {
    const { plan, attempts } = syntheticList({ workers: [1, 2] }, () => sale());
    const slow = attempts.map((one) => ({ ...one, ...slowIf(true), round: 2 }));
    expect(verdictOf({ plan, attempts: [...attempts, ...slow], capacities: [] })).toMatch(/^99 ✗ No value met/);
  });

  it('rules out a value whose buyers failed, and shows them in each format', () => {
    const run = syntheticList({ 'min-isr': [1, 2] }, (one) => ({
      ...sale({ failed: one['min-isr'] === 2 ? 8551 : 0 }),
      fault,
    }));
    const result = loadResultOf(run);
    expect(result.verdict[0]).toMatch(
      /^Only min ISR 1 met the limits\..* Leader killed\..* With min ISR 2: no ticket for 5\.2 s, 8,551 buyers failed/,
    );
    for (const text of [terminalReport(run), JSON.stringify(resultRows(result)), junitReport(result)])
      expect(text).toMatch(/8,?551/);
  });

  it('says in the headline whom a fault has cost with each value', () => {
    const loss = { ...sale({ failed: 3, lost: 60 }), verdict: { lost: outcome(60, 'possible') } };
    const run = syntheticList({ 'min-isr': [1, 2] }, (one) => ({
      ...(one['min-isr'] === 1 ? loss : sale({ failed: 70 })),
      fault,
    }));
    expect(loadResultOf(run).verdict[0]).toMatch(
      /^Only min ISR 2 .* With min ISR 1: .* 3 buyers failed and 60 were lost\. With min ISR 2: .* 70 buyers failed and 0 were lost\./,
    );
  });

  it('names the time without a ticket of its answer and of its worst value, with their units', () => {
    const run = syntheticList({ 'session-timeout': [500, 3000, 5000, 9000] }, ({ 'session-timeout': ms }) => ({
      ...sale(),
      figures: { confirmP99Ms: ms + 200, noTicketMs: ms + 100 },
      fault,
    }));
    const { verdict, comparison } = loadResultOf(run);
    expect(verdict[0]?.match(/With .*? for [\d.]+ m?s/g)).toEqual([
      'With a session timeout of 500 ms: no ticket for 600 ms',
      'With a session timeout of 9 s: no ticket for 9.1 s',
    ]);
    expect(comparison?.values[1]).toMatchObject({ value: '--session-timeout 3s', label: 'a session timeout of 3 s' });
  });

  it.each([
    ['possible', /^0 → Only acks=all met the limits\..* 7 were lost\./],
    ['none', /^1 ✗ The check failed with acks=1\./],
  ] as const)('L20 with a loss whose expectation is %s', (expected, verdict) => {
    const loss = { ...sale({ lost: 7 }), verdict: { lost: outcome(7, expected) } };
    const run = syntheticList({ acks: ['all', '1'] }, ({ acks }) => (acks === '1' ? loss : sale()));
    expect(verdictOf(run)).toMatch(verdict);
    expect(loadResultOf(run).comparison).toMatchObject({ values: [{ lost: 0 }, { lost: 7 }], ratios: [] });
  });

  it('does not say that a value missed a limit if its fault had no effect', () => {
    const run = syntheticList({ acks: ['all', '1'] }, ({ acks }) => ({
      ...sale(),
      fault: acks === '1' ? { ...fault, noEffect: 'why' } : fault,
    }));
    expect(verdictOf(run)).toMatch(
      /^0 → The limits were met with acks=all, but the test with acks=1 is inconclusive\./,
    );
  });

  it('of searches names the rate that each value held', () => {
    const run = syntheticList({ workers: [1, 2] }, ({ workers }) => {
      const step = { offeredPerSecond: 40 * workers, ackedPerSecond: 40 * workers, held: true, missed: [] };
      return { ...sale(), steps: [{ ...step, p50Ms: 1, p95Ms: 1, p99Ms: 1, maxMs: 1 }] };
    });
    const load = { thresholds: [], settleMs: 0, findsLimit: true };
    expect(verdictOf({ ...run, plan: { ...run.plan, load } })).toMatch(
      /^0 ✓ The highest rate that held is 40\/s with 1 worker and 80\/s with 2 workers\./,
    );
  });

  it('that was stored without limits does not say that the check passed after a loss', () => {
    const run = syntheticList({ acks: ['all', '1'] }, ({ acks }) => ({
      verdict: { lost: outcome(acks === '1' ? 7 : 0, 'possible') },
    }));
    expect(loadResultOf(run).verdict[0]).toMatch(/^The test failed with acks=1\./);
  });

  it('names no smallest value before all have been tested', () => {
    const run = syntheticList({ workers: [4, 2] }, () => sale());
    expect(verdictOf({ ...run, attempts: run.attempts.slice(0, 1) })).toMatch(
      /^130 ! The run was interrupted after 1 of 2/,
    );
  });
});

describe('L20 load compare', () => {
  const latencies = (...all: number[]) => all.map((ms) => withLatency(ms));
  const thrice = (attempt: Partial<Attempt>) => [attempt, attempt, attempt];
  const withP99 = (p99: number): Partial<Attempt> => ({
    latencyMs: { fromSchedule: { ...withLatency(10).latencyMs.fromSchedule!, p99 } },
  });
  const hall = { seats: 12, freeSeats: 12, checksum: 'a' };

  it.each<[Partial<Attempt>[], Partial<Attempt>[], number, RegExp]>([
    [latencies(12), latencies(60), 2, /^Undecided: an interval needs at least 3 tests/],
    [latencies(10, 30, 50), latencies(55, 60, 140), 2, /^Undecided: .* rule out a worse p50/],
    [latencies(10, 12, 14), latencies(58, 60, 63), 99, /worse: p50/],
    [thrice(withP99(20)), [20, 300, 900].map(withP99), 0, /The interval does not decide the p99 to the response\./],
    [[{}], [lost], 1, /new failure\. 2 accepted orders were lost/],
    [[fans({ pageP99Ms: 1900 })], [fans({ pageP99Ms: 2100 })], 99, /^Only the later test missed a limit: p99 of/],
    [[{ hall }], [{ hall: { seats: 120, freeSeats: 120, checksum: 'b' } }], 2, /differ: hall 12 seats → 120 seats\.$/],
    [[{ details: { seats: 120 } }], [{ hall }], 2, /hall 120 seats → 12 seats/],
    [[{ hall }], [{ hall: { ...hall, checksum: 'b' } }], 2, /seating plan/],
    [[{ hall }], [{ hall: { ...hall, freeSeats: 5 }, figures: { soldOutBuyers: 3 } }], 2, /free seats 12 → 5/],
    [thrice({ hall }), thrice({ hall: { ...hall, freeSeats: 5 } }), 0, /settings are the same/],
  ])('decides only what the tests show: %#', (before, after, exitCode, text) => {
    const comparison = compareLoads(loadTest(...before), loadTest(...after));
    expect([comparison.exitCode, comparison.verdict.join(' ')]).toEqual([exitCode, expect.stringMatching(text)]);
  });

  /** Five tests whose figures each vary by 5 %. */
  function repeated(random: SeededRandom, { paymentMs = 0, cpuMs = 0 }): Run {
    const vary = (value: number): number => value * Math.exp(0.05 * normal(random));
    const test = (): Partial<Attempt> => {
      const stages = Object.entries({ payment: 0.2 + paymentMs, publish: 3, worker: 20 }).map(([id, ms]) => ({
        id,
        name: id,
        typicalMs: vary(ms),
        slowMs: 3 * ms,
      }));
      const cpuMsPerThousand = { 'booking-api': vary(1000 * (8 + cpuMs)) };
      return {
        ...withLatency(vary(6 + paymentMs + cpuMs)),
        stages: stages as NonNullable<Attempt['stages']>,
        cpuMsPerThousand,
      };
    };
    return loadTest(...Array.from({ length: 5 }, test));
  }

  it.each([
    ['passes unchanged code', {}, 0],
    ['fails for 20 ms more in one stage', { paymentMs: 20 }, 99],
    ['fails for half as much CPU time again', { cpuMs: 4 }, 99],
  ])('%s in at least 19 of 20 comparisons', { tags: 'long' }, (_, change, exitCode) => {
    const random = new SeededRandom(1);
    const codes = Array.from(
      { length: 100 },
      () => compareLoads(repeated(random, {}), repeated(random, change)).exitCode,
    );
    expect(codes.filter((code) => code === exitCode).length).toBeGreaterThanOrEqual(95);
  });
});
