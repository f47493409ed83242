// @module-tag long
import { Command } from '@commander-js/extra-typings';
import type { Finding } from '@seatlog/load-tests';
import { describe, expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';
import { defineDrill, planDrill } from './drill-command.ts';
import { verdictLines, verdictSummary } from './verdict-text.ts';

const lab = (line: string) => runSeatlog(`lab ${line}`);

describe('seatlog lab', () => {
  it.each([
    ['--help', 'seatlog lab run --partitions'],
    ['list', 'acks-and-death'],
    ['list', 'Begin with one of these, as in seatlog lab run acks-and-death:\n  acks-and-death'],
    ['scenario --help', 'stopped-follower'],
    ['run --help-all', 'slow-followers:20ms'],
    [
      'run --partitions 1,6 --acks=1,all --fault none,kill-leader --dry-run',
      '(8 cells + 1 twin) × 5 rounds = 45 attempts',
    ],
    ['run index --topic index.interval.bytes=1,2 --repeats 2 --dry-run', '(2 cells + 1 twin) × 2 rounds'],
    ['run --topic.segment.ms 1,2 --broker.num.io.threads=2 --dry-run', '(2 cells + 1 twin)'],
    ['run --linger 5 --seconds 1m --dry-run', 'all cells: linger=5ms seconds=60'],
    ['run --rate 200,800 --partitions 6,128 --dry-run', '(4 cells + 1 twin)'],
    ['run --acks 1 --dry-run --json --name x', '"npx seatlog lab run --acks 1 --dry-run --json --name x"'],
  ])('%s prints "%s"', async (line, expected) => {
    expect(await lab(line)).toMatchObject({ code: 0, stdout: expect.stringContaining(expected) });
  });

  it.each([
    ['rnu', 'Did you mean run?'],
    ['run acks-and-deaths', 'Did you mean acks-and-death?'],
    ['run which-acks', 'Use seatlog load which-acks.'],
    ['run --level ticketing', 'Use seatlog load for a sale'],
    ['run --akcs 1', 'Did you mean --acks?'],
    ['report --format pdf', 'Unknown format pdf'],
    ['run missing.yaml', 'Cannot read'],
    ['run --acks --partitions 3', 'needs a value'],
    ['run --batch 16,384', 'write 16384 for one value, or "16, 384" for a list'],
    ['run --seconds 1,5m', 'write 1.5m for one value'],
    ['run --replica-distance 0.05', 'must be one-rack'],
    ['run --name ../up', 'cannot be the name of a run'],
    ['run --repeats 500', '--yes to start it'],
    ['scenario nothing', 'Unknown experiment nothing'],
    ['scenario', 'missing required argument'],
    ['scenario min-isr --time-factor fast', 'not "fast"'],
    ['drill --minutes 0', '--minutes must be'],
    ['drill --minutes 1 --rounds 1', 'cannot be used with'],
    ['drill --brokers 2', 'must be 3 or 1'],
    ['drill --brokers 1 --faults partition', 'Unknown fault partition'],
  ])('rejects %s', async (line, message) => {
    expect(await lab(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });

  it('turns the options of a drill into one attempt', () => {
    const args = '--rounds 5 --faults kill-leader,restart --seed 7 --session-timeout 9000 --fsync'.split(' ');
    const plan = planDrill(defineDrill(new Command()).parse(args, { from: 'user' }).opts(), args);
    const settings = {
      injections: 5,
      fault: 'kill-leader+restart',
      'session-timeout': 9000,
      durability: 'synced',
      rate: 600,
    };
    expect(plan).toMatchObject({ seed: 7, order: [{ twin: false }], cells: [{ settings }] });
  });
});

describe('a verdict', () => {
  const finding: Finding = { rule: 'R7', statement: 'the mark', held: true, expected: '12', found: '12' };

  it('prints the result of passed checks, and expected and actual values of failed ones', () => {
    const failed = { ...finding, held: false, found: '17' };
    expect(verdictLines([finding, failed])).toEqual([
      '  ✓ R7   the mark: 12',
      '  ✗ R7   the mark',
      '         expected 12',
      '         found    17',
    ]);
    expect(verdictSummary([finding])).toContain('All 1 checks passed');
    expect(verdictSummary([finding, failed])).toContain('1 of 2 checks passed: the outcome is NOT');
  });
});
