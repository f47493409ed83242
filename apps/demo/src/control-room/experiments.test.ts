import { expect, it } from 'vitest';
import { conclusionOf, EXPERIMENTS } from './experiments.ts';

it.each([
  [[20, 100, 0, 41], 'agrees', 'With acks=1, it lost 41'],
  [[900, 100, 2, 41], 'failed', 'A guarantee is broken: the killed leader lost 2'],
  [[20, 100, 0, 0], 'differs', 'inconclusive'],
  [[900, 100, 0, 41], 'differs', 'differ from theory. Try it again.'],
  [[900, 100, 0, 70], 'differs', 'lost no accepted order. With acks=1, it lost 70.'],
  [[900, 100, 0, 70], 'differs', 'The cores of this machine were saturated', true],
])('L25 the figures %j of the experiment on acks end as %s', (values, state, text, wasSaturated = false) => {
  const plan = EXPERIMENTS.find(({ id }) => id === 'acks')!;
  const steps = plan.steps.map((step, index) => {
    const value = values[index]!;
    const agrees = value >= step.expected.min && value <= step.expected.max;
    return { ...step, markId: 1, result: { value, agrees, endedAt: 0, failed: 0, group: null, settings: {} } };
  });
  expect(conclusionOf(plan, steps, wasSaturated)).toEqual([state, expect.stringContaining(text)]);
});

it.each([
  [60, 'The price is a later ticket: without a stall, it took 60 ms instead of 25 ms.'],
  [20, 'too small to measure'],
])('L25 the experiment on the log names its price only if it was measured: %d ms', (loggedMs, text) => {
  const plan = EXPERIMENTS[0]!;
  const steps = plan.steps.map((step, index) => {
    const [value, ticketMs] = [[25, 1700, 15, 14][index]!, [25, 1700, loggedMs, 1600][index]!];
    const result = { value, ticketMs, agrees: true, endedAt: 0, failed: 0, group: null, settings: {} };
    return { ...step, markId: 1, result };
  });
  const answer = conclusionOf(plan, steps, false)[1].replaceAll('\u00a0', ' ');
  expect(answer).toContain('after 14 ms instead of 1.7 s, but their tickets still took 1.6 s');
  expect(answer).toContain(text);
});
