import { expect, it } from 'vitest';
import { FAN_THRESHOLDS } from '../engine/plan/load-plan.ts';
import { defaultSettings } from '../engine/plan/settings.ts';
import { type Attempt, emptyMeasurement, type Run } from '../engine/run-folder/attempt.ts';
import type { FoundPace } from '../engine/run-folder/rehearsal.ts';
import { exitCodeOf } from '../engine/runner/exit-code.ts';
import { summarizeRun } from '../engine/statistics/summarize-run.ts';
import { outcome, syntheticList, syntheticRun, withLatency } from '../engine/testing/synthetic-run.ts';
import { withEffect } from '../levels/sale/verdict/sale-verdict.ts';
import { compareLoads } from './compare-loads.ts';
import { htmlReport } from './html-report.ts';
import { headline } from './sentences.ts';
import { terminalReport } from './text-reports.ts';

function loadTest(...repeats: Partial<Attempt>[]): Run {
  const { plan, attempts } = syntheticRun({}, ({ round }) => repeats[round - 1]!, repeats.length);
  const own = attempts.filter(({ twin }) => !twin);
  const load = { thresholds: repeats[0]?.rehearsal ? FAN_THRESHOLDS : [], settleMs: 0 };
  return { plan: { ...plan, level: 'ticketing', order: own, load }, attempts: own, capacities: [] };
}

const fault = { name: 'kill-leader', atMs: 2000, leaderlessMs: 0, wholeMs: 0, killed: ['broker-1'] };
const failures = [{ reason: 'OVERLOADED', count: 3, explanation: 'it is full' }];
const bottleneck = { type: 'cpu', text: 'this machine', isBehind: true } as const;
const refusing = (buyers: number): Partial<Attempt> => ({
  counts: { ...emptyMeasurement.counts, offered: 1000 + buyers, acked: 1000, refused: { OVERLOADED: buyers } },
  figures: { failedBuyers: buyers },
  wasCpuFull: true,
});
const lost = {
  verdict: { lost: { ...outcome(2), examples: ['o1'] } },
  shop: { acks: [], acksOfLost: ['all'], partitions: 1 },
};

it.each<[Partial<Attempt>, number, RegExp]>([
  [{ ...lost, bottleneck }, 1, /^2 accepted orders were lost with acks=all\.\nThat is a broken guarantee[^.]*\.$/],
  [
    { failures, figures: { requests: 9000, failedBuyers: 3 } },
    0,
    /^The shop accepted.* 3 of 10,000 buyers \(under 1 %\) failed: it is full\.\n/,
  ],
  [{ figures: { failedBuyers: 500 } }, 0, /^500 of 10,000 buyers \(5 %\) failed\.\n/],
  [
    { failures: [{ reason: 'PAYMENT_UNDECIDED', count: 500, explanation: '' }], figures: { failedBuyers: 500 } },
    0,
    /PAYMENT_UNDECIDED stands for the last request of each buyer who gave up/,
  ],
  [
    {
      failures,
      buyerFailures: [{ reason: 'x', count: 500, explanation: 'they left' }],
      figures: { failedBuyers: 500 },
    },
    0,
    /^500 of 10,000 buyers \(5 %\) failed: they left\.\n/,
  ],
  [
    { ...lost, bottleneck: { type: 'failure', cause: 'failover', text: 'a failover' } },
    1,
    /The brokers had a failover\.$/,
  ],
  [{ failures, bottleneck }, 0, /^Orders waited.* 3 requests failed: it is full\.\n/],
  [
    { figures: { connectionLimit: 512, heldBackBuyers: 900 } },
    0,
    /^The limit of 512 connections held back 900 of 10,000 buyers, so they reached the shop late \(`--crowd` removes/,
  ],
  [{ figures: { connectionLimit: 512, heldBackBuyers: 9 } }, 0, /^The shop accepted/],
  [
    {
      failures: [{ reason: 'TIMEOUT', count: 6000, explanation: '' }, ...failures],
      figures: { failedBuyers: 6003, noResponseBuyers: 6000 },
    },
    0,
    /^6,000 of 10,000 buyers \(60 %\) got no response in time\. Another 3 failed: it is full\.\n/,
  ],
  [{ failures, bottleneck, figures: { failedBuyers: 5000 } }, 0, /^5,000 of 10,000 buyers .* full\. Orders waited/],
  [{ ...refusing(15_000), bottleneck }, 0, /cost most of the accepted rate\. .*capacity, use about `--rate 400`/],
  [{ ...refusing(15_000), wasCpuFull: false, bottleneck: { type: 'gate', cause: 'gate', text: '' } }, 0, /--rate 400/],
  [{ ...refusing(2000), bottleneck }, 0, /^(?!.*capacity)/s],
  [{ ...refusing(15_000), bottleneck: { type: 'provider', text: '' } }, 0, /^(?!.*capacity)/s],
  [{ figures: { sellingMs: 12_500 } }, 0, /800 orders per second.* rates are for the 12\.5 s until its last accepted/],
  [{ figures: { sellingMs: 10_050, confirmedPerSecond: 9 } }, 0, /and confirmed 9 per second\.\n/],
  [{ figures: { confirmedPerSecond: 9, backlogGrowthShare: 0.7 } }, 0, /confirmed 9 per second \(a smoothed rate\)/],
  [
    { fault, bottleneck: { type: 'none', text: '' }, figures: { stallMs: 1400 } },
    0,
    /Fault: leader killed\. The confirmations paused for 1\.4 s/,
  ],
  [{ fault: { ...fault, noEffect: 'why' } }, 2, /^The test is inconclusive/],
])('L8 the headline hides no failure: %#', (attempt, exitCode, expected) => {
  const summary = summarizeRun(loadTest(attempt));
  const { text, detail } = headline(summary);
  expect([exitCodeOf(summary), `${text}\n${detail}`]).toEqual([exitCode, expect.stringMatching(expected)]);
});

it.each([
  ['kill-leader', 'all', 10, 'no order failed'],
  ['kill-leader', 'all', 900, undefined],
  ['kill-relay', 'all', 10, undefined],
  ['hold-followers+kill-leader', '1', 900, 'lost none'],
] as const)('the fault %s with acks=%s, after which orders take %d ms, lacks an effect: %s', (name, acks, ms, why) => {
  const orders = [1000, 3000].map((at) => ({ orderId: `${at}`, orderedAt: at, acceptedAt: at }));
  const decisions = new Map([1010, 3000 + ms].map((at, index) => [orders[index]!.orderId, { at, isRejected: false }]));
  const sale = { beganAt: 0, orders, decisions, failedRequests: 0, lost: 0 };
  const { noEffect } = withEffect(fault, { ...defaultSettings, fault: name, acks }, sale);
  expect(noEffect).toEqual(why && expect.stringContaining(why));
});

it('finds the effect of a fault that delays each response, but no confirmation', () => {
  const orders = [
    { orderId: 'before', orderedAt: 1000, acceptedAt: 1007 },
    { orderId: 'after', orderedAt: 3000, acceptedAt: 3027 },
  ];
  const decisions = new Map(orders.map((order) => [order.orderId, { at: order.orderedAt + 80, isRejected: false }]));
  const sale = { beganAt: 0, orders, decisions, failedRequests: 0, lost: 0 };
  expect(withEffect(fault, { ...defaultSettings, fault: 'slow-followers' }, sale).noEffect).toBeUndefined();
});

/** A test whose parts vary by a few percent. */
function steady(figures: Record<string, number>, more: Partial<Attempt> = {}): Partial<Attempt> {
  const parts = Object.entries(figures).map(([name, value]) => [
    name,
    [0.97, 1, 1.03, 0.99, 1.01].map((share) => share * value),
  ]);
  return { figures, parts: Object.fromEntries(parts), ...more };
}

const rehearsal = { seats: { bought: 100, free: 0, held: 0 }, errors: [], gaveUpBecause: null };
const fans = (figures: Record<string, number>) => steady(figures, { rehearsal });
const saturated = (confirmedPerSecond: number) => steady({ confirmedPerSecond }, { wasCpuFull: true });

it.each([
  [[withLatency(12)], [withLatency(60)], 0, /undecided whether the p50 latency has changed; --repeats 3 may/],
  [[10, 30, 50].map((ms) => withLatency(ms)), [55, 60, 140].map((ms) => withLatency(ms)), 0, /--repeats 10 may/],
  [[10, 12, 14].map((ms) => withLatency(ms)), [28, 30, 33].map((ms) => withLatency(ms)), 99, /worse: p50/],
  [[steady({ confirmedPerSecond: 20 })], [steady({ confirmedPerSecond: 10 })], 99, /worse: confirmed rate/],
  [[steady({ confirmMinMs: 28 })], [steady({ confirmMinMs: 48 })], 99, /worse: shortest time/],
  [[saturated(546)], [saturated(242)], 0, /undecided whether the confirmed rate/],
  [[546, 520, 560].map(saturated), [242, 260, 250].map(saturated), 99, /worse: confirmed rate/],
  [[fans({ pageP50Ms: 30 })], [fans({ pageP50Ms: 1500 })], 99, /worse: p50 of loading the page/],
  [[fans({ pageP50Ms: 30 })], [fans({ pageP50Ms: 90 })], 0, /no figure is worse/],
  [[fans({ pageP99Ms: 1900 })], [fans({ pageP99Ms: 2100 })], 99, /^Only the later test missed a threshold: p99 of/],
  [[fans({ pageP99Ms: 2050 })], [fans({ pageP99Ms: 2100 })], 0, /no figure is worse/],
  [[fans({ errorFans: 0 })], [fans({ errorFans: 1 })], 99, /missed a threshold: number of fans who saw an error/],
  [
    [60, 62, 64].map((s) => fans({ mostSoldMs: 1000 * s })),
    [90, 93, 99].map((s) => fans({ mostSoldMs: 1000 * s })),
    99,
    /worse: time to 90 % of the orders/,
  ],
])('L20 a difference is a regression only if it exceeds the noise: %#', (before, after, exitCode, text) => {
  expect(compareLoads(loadTest(...before), loadTest(...after))).toMatchObject({
    exitCode,
    headline: expect.stringMatching(text),
  });
});

const hall = { seats: 12, freeSeats: 12, checksum: 'a' };

it.each<[Partial<Attempt>, Partial<Attempt>, number, RegExp]>([
  [{ hall }, { hall: { seats: 120, freeSeats: 120, checksum: 'b' } }, 2, /differ: hall 12 seats → 120 seats\.$/],
  [{ details: { seats: 120 } }, { hall }, 2, /hall 120 seats → 12 seats/],
  [{ hall }, { hall: { ...hall, checksum: 'b' } }, 2, /seating plan/],
  [{ hall }, { hall: { ...hall, freeSeats: 5 }, figures: { soldOutBuyers: 3 } }, 2, /free seats 12 → 5/],
  [{ hall }, { hall: { ...hall, freeSeats: 5 } }, 0, /settings are the same/],
  [{}, { hall }, 0, /settings are the same/],
])('L20 does not judge tests with different halls: %#', (before, after, exitCode, text) => {
  expect(compareLoads(loadTest(before), loadTest(after))).toMatchObject({
    exitCode,
    headline: expect.stringMatching(text),
  });
});

it('L20 a late last seat is listed, but is no regression', () => {
  const sale = (allTakenMs: number): Run =>
    loadTest(...[0, 100, 200].map((ms) => fans({ mostSoldMs: 28_000 + ms, allTakenMs: allTakenMs + ms })));
  const { exitCode, figures } = compareLoads(sale(32_000), sale(55_000));
  expect(exitCode).toBe(0);
  expect(figures).toContainEqual({ name: 'timeToSellMs', before: 32_100, after: 55_100, change: 'not compared' });
});

it('L20 reads the time to 90 % of the orders from the series of a run that lacks the figure', () => {
  const series = [0, 50, 95, 99, 99, 100].map((bought, second) => ({
    ...loadTest({}).attempts[0]!.series[0]!,
    second,
    fans: { waiting: 100 - bought, shopping: 0, bought, gone: 0 },
  }));
  const before = loadTest({ ...fans({ lastTicketMs: 5500 }), series });
  const { figures } = compareLoads(before, loadTest(fans({ mostSoldMs: 2400 })));
  expect(figures.find(({ name }) => name === 'mostSoldMs')).toMatchObject({ before: 2500, after: 2400 });
});

it.each<[Partial<Attempt>, RegExp]>([
  [
    fans({ mostSoldMs: 30_000, allTakenMs: 55_000, soldOutMs: 125_000 }),
    /^clean: 90 % of the orders had their tickets after 30 s\. The hall was sold out after 2 min 5 s/,
  ],
  [fans({ mostSoldMs: 7000, lastTicketMs: 9000, failedBuyers: 14 }), /90 % of the successful orders had their tickets/],
  [fans({ allTakenMs: 30_000, soldOutMs: 30_000 }), /^clean: The hall was sold out after 30 s/],
  [fans({ lastTicketMs: 9000, soldOutBuyers: 344 }), /^unknown: .* raced for the seats.*WAITING_ROOM_THRESHOLD/],
  [fans({ lastTicketMs: 9000, soldOutBuyers: 344, queuedBuyers: 400 }), /^clean/],
  [{ ...fans({ allTakenMs: 8000 }), seconds: 5, isInterrupted: true }, /after 10 s of selling.* basket after 8 s/],
  [
    {
      ...fans({ errorFans: 3, queuedBuyers: 9 }),
      fault,
      verdict: { lost: outcome(0, 'possible') },
      shop: { ...lost.shop, acks: ['1'] },
    },
    /does not show that acks=1 is safe\. The queue/,
  ],
  [
    { ...fans({ failedBuyers: 2 }), ...lost, failures },
    /^unexpected: 2 accepted orders were lost with acks=all\. 3 requests failed: it is full/,
  ],
])('L8 a rehearsal begins with what its fans found: %#', (attempt, expected) => {
  const { type, text, detail } = headline(summarizeRun(loadTest(attempt)));
  expect(`${type}: ${text} ${detail}`).toMatch(expected);
});

const larger = { fans: 9, seats: 18, command: 'seatlog load --fans 9' };

it.each<[Partial<FoundPace>, RegExp]>([
  [{}, /^✓ Set the pace to 90 orders.*At 115 per second, requests waited for the API.*WAITING_ROOM_SHOP_PACE=90/s],
  [{ limit: 'workers' }, /^✓ Set the pace to 90 orders.*the workers were the limit/s],
  [{ limit: 'seats', isLowerBound: true, larger }, /^! .*at least 90 orders.*seats ran out.*load --fans 9/s],
  [{ pace: null, limit: 'fans', larger }, /^✗ This sale was too small.*load --fans 9/s],
])('a search for the pace begins with its answer: %j', (found, expected) => {
  const attempt = fans({});
  const steps = [{ pace: 115, seconds: 9, enteredPerSecond: 99, outcome: 'too-high', reason: 'brake' }] as const;
  const foundPace: FoundPace = { pace: 90, heldPerSecond: 100, limit: 'shop', isLowerBound: false, steps, ...found };
  const run = loadTest({ ...attempt, rehearsal: { ...attempt.rehearsal!, foundPace } });
  expect(terminalReport(summarizeRun(run))).toMatch(expected);
});

it('the terminal and cells.jsonl have the same rate for a shop that sold for longer than planned', () => {
  const summary = summarizeRun(loadTest({ figures: { sellingMs: 12_500 } }));
  expect(terminalReport(summary)).toContain('800 orders/s');
  expect(summary.cells[0]?.figures['ratePerSecond']?.median).toBe(800);
});

const answerOf = (run: Run): string => terminalReport(summarizeRun(run)).split('\n\n').at(-1)!.slice(2);

it.each([
  [
    { partitions: [1, 2, 4] },
    /^--partitions 4 is fastest: the confirmed rate is 30\/s, against 10\/s with --partitions 1\.\n.* 2\.\d\d to 3\.\d\d times/,
  ],
  [{ partitions: [1, 4, 8] }, /^--partitions 4 and --partitions 8 are fastest/],
  [{ acks: ['1', 'all'] }, /^--acks 1 is fastest: the p50 latency is 12 ms, against 99 ms.*can then lose/],
  [{ workers: [1, 2] }, /^--workers 1 and --workers 2 are the same within 4 %/],
])('L8 a load test with the list %j ends with its answer', (list, sentence) => {
  const run = syntheticList(list, ({ partitions, acks }) => {
    const p50Ms = acks === '1' ? 12 : 99;
    return steady({ confirmedPerSecond: Math.min(30, 10 * partitions), p50Ms }, withLatency(p50Ms));
  });
  expect(answerOf(run)).toMatch(sentence);
});

const slower = [300, 320, 310, 305, 308];

it.each<[number[][] | undefined, RegExp]>([
  [undefined, /^It is undecided.*saturated.*`--repeats 3` may decide it/s],
  [[], /^It is undecided.*at least 5 turns.*`--for 6m`/s],
  [[slower.slice(1)], /^It is undecided.*at least 5 turns/s],
  [[[490, 510, 505, 495, 500]], /are the same within \d+ %.*every worker already had one.*--partitions 1,2,4`/s],
  [[[540, 545, 535, 542, 538]], /^There is a small difference .* at most \d+ %.*1\.0\d to 1\.1\d times/s],
  [[[400, 620, 450, 560, 500]], /^It is undecided.*With 95 % confidence.*0\.\d\d to 1\.\d\d times.*`--for \d+m`/s],
  [[slower], /^It is undecided whether --partitions 12 is faster.*must also win in a second shop.*`--for \dm`/s],
  [[slower, slower.slice(1)], /^It is undecided.*must also win in a second shop/s],
  [
    [slower, slower],
    /^--partitions 12 is fastest: the accepted rate in a turn is 500\/s, against 308\/s.*its 2 shops/s,
  ],
])('L8 turns of %j against 500 per second outweigh the first tests', (shops, sentence) => {
  const run = syntheticList({ partitions: [12, 13] }, ({ place }) => ({
    ...saturated(300 * place),
    saturated: true,
    bottleneck,
  }));
  const turns = shops
    ?.flatMap((rates, shop) => rates.map((rate) => ({ rate, shop: shop + 1 })))
    .flatMap(({ rate, shop }, index) =>
      run.plan.cells.map(({ cell }, place) => ({
        ...{ cell, shop, round: index + 1, startMs: 9000 * index, endMs: 9000 * (index + 1) },
        figures: { offeredPerSecond: 1500, ratePerSecond: place === 0 ? 500 : rate },
      })),
    );
  expect(answerOf({ ...run, ...(turns && { turns }) })).toMatch(sentence);
  const page = htmlReport(summarizeRun({ ...run, ...(turns && { turns }) }));
  expect(page.match(/waiting is this machine/g)).toHaveLength(1);
  expect(page.includes('in each turn')).toBe(shops?.[0]?.length === 5);
  expect(page.includes('ran without statistics')).toBe(Boolean(shops?.length));
  expect(page).not.toContain('acknowledged');
});

it.each([
  ['a long wait before a slightly lower rate', 2, 78, 413, /^--partitions 6 is fastest: .* is 6 ms, against 413 ms/],
  ['a long wait, while the answer is open', 1, 78, 413, /^It is undecided whether --partitions 6 is faster.*p50/s],
  ['a lower rate before a wait that nobody feels', 2, 75, 24, /^--partitions 6 is fastest: .* 100\/s, against 75\/s/],
  ['half of the rate before any wait', 2, 50, 413, /^--partitions 6 is fastest: .* 100\/s, against 50\/s/],
  [
    'the rate, if the quicker shop refuses buyers',
    2,
    130,
    413,
    /^--partitions 1000 is fastest: .* 130\/s, against 100/,
  ],
])('L20 a comparison leads with %s', (_, shops, ratePerSecond, p50Ms, sentence) => {
  const run = syntheticList({ partitions: [6, 1000] }, () => steady({}));
  const figures = [
    { ratePerSecond: 100, p50Ms: 6 },
    { ratePerSecond, p50Ms },
  ];
  const turns = Array.from({ length: 5 * shops }, (_, index) =>
    run.plan.cells.map(({ cell }, place) => ({
      ...{ cell, shop: 1 + Math.floor(index / 5), round: index + 1, startMs: 9000 * index, endMs: 9000 * (index + 1) },
      figures: { offeredPerSecond: Math.max(100, ratePerSecond), ...figures[place] },
    })),
  );
  expect(answerOf({ ...run, turns: turns.flat() })).toMatch(sentence);
});
