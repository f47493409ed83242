// Random runs against one correct log have no anomaly. The same run with one change has one.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkHistory } from './check-history.ts';
import type { HistoryEntry } from './history.ts';
import { HistoryRecorder } from './history-recorder.ts';

const partitions = ['seats-0', 'seats-1'] as const;
const side = fc.constantFrom<0 | 1>(0, 1);
const step = fc.oneof(
  fc.record({
    do: fc.constant('send'),
    producer: fc.nat(2),
    to: side,
    end: fc.constantFrom('ok', 'ok', 'ok', 'failed', 'unknown'),
  }),
  fc.record({ do: fc.constant('poll'), reader: fc.nat(1), to: side, most: fc.nat(4) }),
  fc.record({ do: fc.constant('move'), reader: fc.nat(1), to: side, back: fc.nat(3) }),
);

type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

function recordRun(steps: readonly Step[]): HistoryRecorder {
  const recorder = new HistoryRecorder();
  const logs: [number[], number[]] = [[], []];
  const positions = new Map<string, number>();
  let value = 0;
  const poll = (reader: number, to: 0 | 1, most: number): void => {
    const lane = `${reader} ${to}`;
    const from = positions.get(lane) ?? 0;
    const records = logs[to].slice(from, from + most).map((read, index) => [from + index, read] as const);
    positions.set(lane, from + records.length);
    recorder.polled(`reader-${reader}`, partitions[to], records);
  };
  for (const one of steps) {
    switch (one.do) {
      case 'send': {
        value += 1;
        const action = { type: 'send', partition: partitions[one.to], value, offset: null } as const;
        const sending = recorder.begin(`producer-${one.producer}`, [action]);
        // Half of the operations of unknown outcome took effect.
        if (one.end === 'ok' || (one.end === 'unknown' && value % 2 === 0)) logs[one.to].push(value);
        if (one.end === 'ok') sending.succeeded([logs[one.to].length - 1]);
        else sending[one.end]();
        break;
      }
      case 'poll':
        poll(one.reader, one.to, one.most);
        break;
      case 'move': {
        const lane = `${one.reader} ${one.to}`;
        positions.set(lane, Math.max(0, (positions.get(lane) ?? 0) - one.back));
        recorder.repositioned(`reader-${one.reader}`, [partitions[one.to]]);
      }
    }
  }
  for (const to of [0, 1] as const) poll(0, to, logs[to].length);
  return recorder;
}

describe('histories of a correct log', () => {
  it('have no anomaly', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        expect(checkHistory(recordRun(steps).history)).toEqual([]);
      }),
    );
  });

  it('have one if an acknowledged record is removed from everything that was read', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 5, maxLength: 60 }), fc.nat(), (steps, pick) => {
        const { history } = recordRun(steps);
        const sends = steps.filter((one) => one.do === 'send');
        const acknowledged = sends.flatMap(({ end }, index) => (end === 'ok' ? index + 1 : []));
        fc.pre(acknowledged.length > 0);
        const gone = acknowledged[pick % acknowledged.length];
        const types = checkHistory(history.map((entry) => without(entry, gone))).map(({ type }) => type);
        expect(types.some((type) => type === 'lost-write' || type === 'unseen')).toBe(true);
      }),
    );
  });
});

function without(entry: HistoryEntry, value: number | undefined): HistoryEntry {
  if (entry.type === 'repositioning') return entry;
  const actions = entry.actions.map((action) =>
    action.type === 'send' ? action : { ...action, records: action.records.filter(([, read]) => read !== value) },
  );
  return { ...entry, actions };
}
