/** Finds the limit that has decided a question, for its headline and its first chart. Pure. */
import type { ThresholdResult } from '../../run/run-folder/attempt.ts';

const DAMAGE = ['oversold', 'lost'];

/**
 * `rows` are the values of a list, or the tests. Returns the result of each for the limit that most of them missed. Among
 * equals, that is damage, or else the user's first limit. Returns nothing if they had only defaults, and met them.
 */
export function decidingLimit(
  rows: readonly { readonly thresholds: readonly ThresholdResult[] }[],
): (ThresholdResult | undefined)[] {
  const all = rows.flatMap(({ thresholds }) => thresholds);
  const misses = ({ name }: ThresholdResult): number => all.filter((one) => one.name === name && !one.held).length;
  const rank = ({ name, held, isDefault }: ThresholdResult): number =>
    !held && DAMAGE.includes(name) ? 0 : isDefault ? 2 : 1;
  const [deciding] = all
    .filter(({ held, isDefault }) => !held || !isDefault)
    .sort((a, b) => misses(b) - misses(a) || rank(a) - rank(b));
  if (deciding === undefined) return [];
  return rows.map(({ thresholds }) => {
    const own = thresholds.filter(({ name }) => name === deciding.name);
    return own.find(({ held }) => !held) ?? own[0];
  });
}
