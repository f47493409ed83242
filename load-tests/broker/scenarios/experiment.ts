/**
 * A replication experiment: steps on a temporary cluster, and the expected outcome. `verdict` is a pure function of
 * the observations, so that tests can pass it a wrong outcome.
 */
import type { LabHarness } from './lab-harness.ts';

/** Scales the waiting times of the original experiment. A `pace` of 1 keeps them. */
export interface Pace {
  /** Brokers do not work with limits below `minMs`. */
  ms(originalMs: number, minMs?: number): number;
  /** Time from the pause of the followers to the write, for experiments that vary it. */
  readonly writeAfterMs: number;
}

export interface Experiment<Observed> {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly topic: string;
  properties(pace: Pace): Readonly<Record<string, string>>;
  run(harness: LabHarness, pace: Pace): Promise<Observed>;
  verdict(observed: Observed, pace: Pace): readonly Finding[];
  figures?(observed: Observed): Readonly<Record<string, number>>;
}

export interface Replay<Observed> {
  readonly observed: Observed;
  readonly findings: readonly Finding[];
}

export function paceOf(factor: number, writeAfterMs = 0): Pace {
  return { ms: (originalMs, minMs = 0) => Math.max(minMs, Math.round(originalMs * factor)), writeAfterMs };
}

export interface Finding {
  /** Rule of the replication contract, such as `R11`. */
  readonly rule: string;
  readonly statement: string;
  readonly held: boolean;
  readonly expected: string;
  readonly found: string;
}

export function expectEqual(rule: string, statement: string, expected: unknown, found: unknown): Finding {
  const expectedText = JSON.stringify(expected);
  const foundText = JSON.stringify(found) ?? 'nothing';
  return { rule, statement, held: expectedText === foundText, expected: expectedText, found: foundText };
}

export function expectBetween(
  rule: string,
  statement: string,
  [min, max]: readonly [number, number],
  found: number,
): Finding {
  return {
    rule,
    statement,
    held: found >= min && found <= max,
    expected: `${Math.round(min)} to ${Math.round(max)} ms`,
    found: `${Math.round(found)} ms`,
  };
}

export function expectLine(rule: string, statement: string, pattern: RegExp, lines: readonly string[]): Finding {
  return {
    rule,
    statement,
    held: lines.some((line) => pattern.test(line)),
    expected: `a line that matches ${pattern.source}`,
    found: JSON.stringify(lines),
  };
}
