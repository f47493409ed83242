export interface Finding {
  /** Rule of the replication contract, such as `R11`. */
  readonly rule: string;
  readonly statement: string;
  readonly held: boolean;
  readonly expected: string;
  readonly found: string;
}

export function expectEqual(rule: string, statement: string, expected: unknown, found: unknown): Finding {
  const [expectedText, foundText] = [JSON.stringify(expected), JSON.stringify(found) ?? 'nothing'];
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
