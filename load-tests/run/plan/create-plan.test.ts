// @module-tag long
import type { CommandError } from '@seatlog/runtime';
import { describe, expect, it } from 'vitest';
import { brokerLevel } from '../../broker/produce/broker-level.ts';
import { planRun } from '../../lab.ts';
import { listExperiments, withLine } from './experiments.ts';
import { parseMatrix } from './matrix.ts';
import { defaultSettings } from './settings.ts';
import { parseYaml } from './yaml-file.ts';

const parseMatrixFile = (text: string, file: string): unknown => parseYaml(text, file).document.toJS();
const plan = (matrix: object) => planRun(parseMatrix({ seed: 1, ...matrix }), { name: 'test', command: '' });
const cellsOf = (matrix: object) => plan(matrix).cells.map(({ cell }) => cell);

describe('a plan', () => {
  const matrix = { partitions: [1, 6], acks: [1, 'all'], rate: 100 };

  it('measures every cell and the twin of the baseline in each round, in an order that the seed determines', () => {
    const { order, baseline, cells } = plan(matrix);
    expect(baseline).toBe('acks=all,partitions=6');
    const rounds = [...Map.groupBy(order, ({ round }) => round).values()].map((round) => round.map(({ cell }) => cell));
    expect(rounds.map((round) => round.toSorted())).toEqual(
      Array(5).fill([...cells.map(({ cell }) => cell), baseline].toSorted()),
    );
    expect(new Set(rounds.map(String)).size).toBeGreaterThan(1);
    expect(plan(matrix).order).toEqual(order);
    expect(plan({ ...matrix, seed: 2 }).order).not.toEqual(order);
  });

  it('measures equivalent combinations once', () => {
    expect(cellsOf({ replicas: [1, 3], 'min-isr': [1, 2] })).toEqual([
      'min-isr=1,replicas=1',
      'min-isr=1,replicas=3',
      'min-isr=2,replicas=3',
    ]);
    expect(cellsOf({ acks: 1, idempotence: ['on', 'off'] })).toEqual(['all']);
  });

  it('has as many whole rounds as fit into a time', () => {
    const { rounds, estimatedSeconds } = plan({ ...matrix, for: '15m' });
    expect(estimatedSeconds).toBeLessThanOrEqual(900);
    expect(plan({ ...matrix, repeats: rounds + 1 }).estimatedSeconds).toBeGreaterThan(900);
  });

  it.each([
    [{ partitons: 3 }, 'Unknown setting partitons. Did you mean partitions?'],
    [{ acks: [1, 2] }, 'acks must be one of all, 1, 0, not "2"'],
    [{ rate: '' }, 'rate must be'],
    [{ workers: 2 }, 'Use it with seatlog load'],
    [{ broker: { 'node.id': '1\nlog.dirs=/' } }, 'printable text'],
    [{ fault: 'kil-leader' }, 'Did you mean kill-leader?'],
    [{ fault: 'slow-followers:20' }, 'not a duration'],
    [{ fault: 'hold-followers', brokers: 1 }, 'needs followers'],
    [{ fault: 'kill-leader@10s' }, 'after the measurement'],
    [{ thresholds: { p99ms: 1 } }, 'Did you mean p99Ms?'],
    [{ baseline: { acks: 0 } }, 'is not a cell'],
    [{ rate: ['10', '000'] }, 'write 10000'],
    [{ partitions: '1 128' }, 'has a space between digits'],
    [{ repeats: '1 000' }, 'has a space between digits'],
    [{ rate: '10.000' }, 'is ambiguous'],
    [{ batch: [16, 32], baseline: { batch: 23 } }, 'batch 23, which is not in its list'],
    [{ for: '5s' }, 'too short'],
  ])('is rejected for %j', (invalid, message) => {
    expect(() => plan(invalid)).toThrow(message);
  });

  it('has the values that were typed into a file', () => {
    const text =
      'acks:\u00a0All\nbatch: 16KiB\nseconds: 1m\nretries: False\ntopic: { retention.bytes: 9223372036854775807 }';
    expect(plan(parseMatrixFile(text, 'f') as object).cells[0]?.settings).toMatchObject({
      acks: 'all',
      batch: 16_384,
      seconds: 60,
      retries: 'off',
      'topic.retention.bytes': '9223372036854775807',
    });
    expect(parseMatrixFile('a: 10.000\nb: [10,000]', 'f')).toEqual({ a: '10.000', b: ['10', '000'] });
    expect(() => parseMatrixFile('a: 1\na: 2', 'f')).toThrow('f, line 2: "a" is set twice');
  });

  it.each([
    ['unclean.leader.election.enable', 'True', 'true'],
    ['segment.bytes', '1e7', '10000000'],
    ['segment.bytes', '10000000.0', '10000000'],
  ])('reads %s: %s as YAML does', (name, text, value) => {
    const { lists } = parseMatrix(parseMatrixFile(`topic: { ${name}: ${text} }`, 'f') as object);
    expect(lists).toEqual([{ name: `topic.${name}`, values: [value] }]);
  });

  it.each([
    ['rate: 5\npartitons: 3', {}, /^f, line 2: Unknown setting/],
    ['rate: 5\npartitions: 1 2 4', {}, /^f, line 2: partitions: /],
    ['cells:\n  - { acks: 1 }\n  - { acks: 2 }', {}, /^f, line 3: acks must be/],
    ['rate: 5\nfault: kil-leader', {}, /^f, line 2: Unknown fault/],
    ['rate: 5\nacks: 1', { acks: 2 }, /^acks must be/],
  ])('names the line of the mistake in %j with %j', (text, overrides, message) => {
    const yaml = parseYaml(text, 'f');
    const file = { name: 'f', question: '', matrix: yaml.document.toJS() as Record<string, unknown>, yaml };
    expect(() => {
      try {
        plan({ ...file.matrix, ...overrides });
      } catch (error) {
        throw withLine(error as CommandError, file, overrides);
      }
    }).toThrow(message);
  });

  it('drops a value of the baseline that the command line removes', () => {
    expect(parseMatrix({ acks: [1, 0], baseline: { acks: 1 } }, { acks: ['all'] }).baseline).toEqual({});
  });

  it('names a setting that external brokers do not support', () => {
    expect(() =>
      brokerLevel.normalize({ ...defaultSettings, fault: 'kill-leader' }, { brokers: 'kafka:9092' }),
    ).toThrow('--fault kill-leader needs');
  });

  it.each(listExperiments())('of the experiment $name takes at most 30 minutes', (experiment) => {
    expect(plan(experiment.matrix).estimatedSeconds).toBeLessThanOrEqual(30 * 60);
  });
});
