import { expect, it } from 'vitest';
import { checkOpenFiles } from './load-checks.ts';
import { planLoadLine } from '../testing/plan-load-line.ts';

function warningsOf(line: string, maxFiles: number): string[] {
  const plan = planLoadLine(line);
  const warnings: string[] = [];
  checkOpenFiles(plan, maxFiles, (warning) => warnings.push(warning));
  return warnings;
}

it('refuses a limit of open files only if no shop can start with it, and warns of other low ones', () => {
  const spike = '--crowd --rate 300 --seconds 5';
  expect(() => warningsOf(spike, 48)).toThrow('The limit of open files is 48');
  expect(warningsOf(spike, 256)).toEqual([expect.stringContaining('The limit of open files is 256')]);
  expect(warningsOf(spike, 1024)).toEqual([]);
  expect(warningsOf(`${spike} --target http://127.0.0.1:1 --event gala`, 256)).toEqual([]);
  expect(warningsOf('--fans 600', 1024)).toEqual([]);
  expect(warningsOf('--fans 3000', 1024)).toEqual([expect.stringContaining('ulimit -n')]);
});
