import type { Finding } from '@seatlog/load-tests/levels/replay';
import { describe, expect, it } from 'vitest';
import { planDrill } from './drill-command.ts';
import { labCommand } from './lab-command.ts';
import { verdictLines, verdictSummary } from './verdict-text.ts';

async function lab(line: string): Promise<string> {
  let text = '';
  await labCommand(line.split(' '), (more) => void (text += more), new AbortController().signal);
  return text;
}

describe('seatlog lab', () => {
  it.each([
    ['--help', 'npx seatlog lab run --partitions'],
    ['list', 'acks-and-death'],
    ['replay --help', 'stopped-follower'],
    ['run --help', 'slow-followers:20ms'],
    [
      'run --partitions 1,6 --acks=1,all --fault none,kill-leader --dry-run',
      '(8 cells + 1 twin) × 5 rounds = 45 attempts',
    ],
    ['run index --topic index.interval.bytes=1,2 --repeats 2 --dry-run', '(2 cells + 1 twin) × 2 rounds'],
  ])('%s prints "%s"', async (line, expected) => {
    expect(await lab(line)).toContain(expected);
  });

  it.each([
    ['rnu', 'Did you mean run?'],
    ['run acks-and-deaths', 'Did you mean acks-and-death?'],
    ['run missing.yaml', 'Cannot read'],
    ['run --acks --partitions 3', '--acks needs a value'],
    ['run --name ../up', 'cannot be the name of a run'],
    ['run --repeats 500', '--yes to start it'],
    ['replay nothing', 'Unknown experiment nothing'],
    ['replay', 'Missing experiment'],
    ['replay min-isr --pace fast', 'not "fast"'],
    ['drill --minutes 0', '--minutes must be'],
    ['drill --minutes 1 --rounds 1', 'not both'],
    ['drill --brokers 2', 'must be 3 or 1'],
    ['drill --brokers 1 --faults partition', 'Unknown fault partition'],
  ])('rejects %s', async (line, message) => {
    await expect(lab(line)).rejects.toThrow(message);
  });

  it('turns the options of a drill into one attempt', () => {
    const { plan } = planDrill(
      '--rounds 5 --faults kill-leader,restart --seed 7 --session-timeout 9000 --fsync'.split(' '),
    );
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
