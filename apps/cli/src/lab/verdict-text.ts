import type { Finding } from '@seatlog/load-tests';

export function verdictLines(findings: readonly Finding[]): readonly string[] {
  return findings.flatMap(({ rule, statement, held, expected, found }) => {
    const line = `  ${held ? '✓' : '✗'} ${rule.padEnd(4)} ${statement}`;
    return held ? [`${line}: ${found}`] : [line, `         expected ${expected}`, `         found    ${found}`];
  });
}

export function verdictSummary(findings: readonly Finding[]): string {
  const held = findings.filter((finding) => finding.held).length;
  return held === findings.length
    ? `All ${held} checks passed: the outcome is as expected.`
    : `${held} of ${findings.length} checks passed: the outcome is NOT as expected.`;
}
