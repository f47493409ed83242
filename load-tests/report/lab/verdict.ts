/** States the results of a run of the lab in words. */
import { isSettingName } from '../../run/plan/matrix.ts';
import { settingDefinitions } from '../../run/plan/settings.ts';
import { hasLatency, isLatency, isSpeed } from '../../run/statistics/attempt-figures.ts';
import type { Cell, GradeName } from '../../run/statistics/cell.ts';
import { distanceFromOne, MIN_ROUNDS, undetectedFailureRate } from '../../run/statistics/difference.ts';
import { sum } from '../../run/statistics/sum.ts';
import { missedThresholds, type RunSummary } from '../../run/statistics/summarize-run.ts';
import type { VerdictName } from '../../run/verdict.ts';
import {
  capitalize,
  cellLabel,
  describeMachine,
  figureLabel,
  formatNumber,
  formatPercent,
  formatValue,
  listOf,
  plural,
  simulatedIn,
} from '../labels.ts';

interface Headline {
  readonly text: string;
  readonly detail: string;
  /** Whether every record was checked, and nothing happened to any. */
  readonly isClean?: true;
}

/** Only a stored run of a sale has `oversold`. */
export const DAMAGES = ['lost', 'duplicated', 'reordered', 'oversold'] as const;
const MAX_LISTED = 10;
const MAX_NAMED_CELLS = 3;

const foundIn = (cells: readonly Cell[], name: VerdictName): number =>
  sum(cells.map(({ verdict }) => verdict[name]?.found ?? 0));
const attemptsOf = (cells: readonly Cell[]) =>
  cells.flatMap(({ attempts }) => attempts).filter(({ status }) => status !== 'failed');

/** A report on a question begins with its answer. If there was damage, that is the answer. */
export function verdictOf(summary: RunSummary): string[] {
  const { plan, cells } = summary;
  const { text, detail, isClean } = verdictHeadline(summary);
  const simulated = simulatedIn(summary);
  const asksForFigure = plan.asks === 'speed' || plan.figures.length > 0;
  const figure = asksForFigure && (cells.length > 1 || plan.question !== null) ? answer(summary) : null;
  const isAnswer = figure !== null && isClean && plan.question !== null;
  return [
    [isAnswer && figure, text, detail, simulated && `Simulated: ${simulated}.`].filter(Boolean).join(' '),
    ...(figure === null || isAnswer ? [] : [figure]),
    ...problems(summary),
    ...missedThresholds(summary),
    ...gradeSentences(summary),
  ];
}

export function verdictHeadline(summary: RunSummary): Headline {
  const { cells } = summary;
  const attempts = attemptsOf(cells);
  const contradiction = contradictionHeadline(summary);
  if (contradiction !== null) return contradiction;
  const checked = DAMAGES.filter((name) => cells.some(({ verdict }) => name in verdict));
  const [damage, ...others] = checked.filter((name) => foundIn(cells, name) > 0);
  if (damage !== undefined) {
    const harmed = cells.filter((cell) => foundIn([cell], damage) > 0);
    const affected = sum(harmed.map(({ verdict }) => verdict[damage]?.attemptsWithAny ?? 0));
    const detail = [
      `These settings allow that. It happened in ${affected} of their ${plural(attemptsOf(harmed).length, 'attempt')}.`,
      ...others.map((name) => `In addition, ${damagePhrase(cells, name)}.`),
    ];
    return { text: damageSentences(summary, damage), detail: detail.join(' ') };
  }
  const unknown = cells.filter(
    (cell) => attemptsOf([cell]).length === 0 || checked.some((name) => cell.verdict[name]?.found === null),
  );
  if (unknown.length > 0) {
    const detail = `${unknown.length} of ${plural(cells.length, 'cell')} could not be checked, or did not run.`;
    const why = summary.attempts.find(({ status }) => status === 'failed')?.why?.split('\n')[0];
    return {
      text: 'The verdict is undecided.',
      detail: why === undefined ? detail : `${detail} ${why}`,
    };
  }
  if (checked.length === 0) {
    return { isClean: true, text: 'All checks passed.', detail: `The lab ran ${plural(attempts.length, 'attempt')}.` };
  }
  const examined = plural(sum(cells.map(({ verdict }) => verdict.lost?.examined ?? 0)), 'record');
  const detail = `The lab checked ${examined} in ${plural(attempts.length, 'attempt')}.`;
  return { isClean: true, text: `Nothing was ${listOf(checked, 'or')}.`, detail };
}

function contradictionHeadline(summary: RunSummary): Headline | null {
  const { plan, cells, attempts } = summary;
  const unexpected = (name: VerdictName) => cells.filter(({ verdict }) => verdict[name]?.asExpected === false);
  const where = (some: readonly Cell[]) =>
    cells.length === 1
      ? 'these settings'
      : some
          .slice(0, 3)
          .map((cell) => cellLabel(plan, cell))
          .join('; ');
  const damage = DAMAGES.find((name) => foundIn(unexpected(name), name) > 0);
  if (damage !== undefined) {
    const affected = unexpected(damage).filter((cell) => foundIn([cell], damage) > 0);
    const text = `${damagePhrase(affected, damage)}, which must not happen.`;
    return { text, detail: `It should be impossible with ${where(affected)}.` };
  }
  const failed = attempts.filter(({ violations }) => violations.length > 0);
  if (failed.length > 0) {
    const text = `A check failed in ${failed.length} of ${plural(attempts.length, 'attempt')}.`;
    return { text, detail: failed[0]?.violations[0] ?? '' };
  }
  const missing = DAMAGES.find((name) => unexpected(name).length > 0);
  if (missing === undefined) return null;
  const detail = `${capitalize(missing)} records were expected with ${where(unexpected(missing))}, but there were none.`;
  return { text: 'A fault did not have the expected effect.', detail };
}

function damagePhrase(cells: readonly Cell[], name: VerdictName): string {
  const count = foundIn(cells, name);
  const verb = count === 1 ? 'was' : 'were';
  if (name === 'oversold') return `${plural(count, 'seat')} ${verb} oversold`;
  const wasAcknowledged =
    name === 'lost' &&
    foundIn(
      cells.filter(({ settings }) => settings.acks === '0'),
      name,
    ) === 0;
  return `${plural(count, wasAcknowledged ? 'acknowledged record' : 'record')} ${verb} ${name}`;
}

/** Names the setting that separates the cells with damage from those without, if there is one. */
function damageSentences(summary: RunSummary, damage: VerdictName): string {
  const { plan, cells } = summary;
  const phrase = damagePhrase(cells, damage);
  const splits = plan.dimensions.flatMap(({ name }) => {
    const groups = [...Map.groupBy(cells, ({ settings }) => String(settings[name]))];
    const harmed = groups.filter(([, group]) => foundIn(group, damage) > 0);
    const safe = groups.filter(([, group]) => group.every(({ verdict }) => verdict[damage]?.found === 0));
    if (safe.length === 0) return [];
    const values = (some: typeof groups) =>
      `${name}=${listOf(
        some.map(([value]) => value),
        'or',
      )}`;
    // Prefers a setting that protects in theory to one that was lucky. Users cannot choose their faults.
    const protects = safe.some(([, group]) => group.every(({ verdict }) => verdict[damage]?.expected === 'none'));
    const rank = Number(protects) * 2 + Number(name !== 'fault');
    return [{ rank, text: `${phrase} with ${values(harmed)}, and none with ${values(safe)}.` }];
  });
  return splits.sort((a, b) => b.rank - a.rank)[0]?.text ?? `${phrase}.`;
}

/** Also names the cells that lack the figure, because the others alone would look like the whole run. */
function answer(summary: RunSummary): string | null {
  const {
    plan,
    cells,
    mainFigures: [name = ''],
  } = summary;
  const effect = largestEffect(summary);
  const lacking = cells.filter(({ figures, attempts }) => attempts.length > 0 && !(name in figures));
  if (effect === null || lacking.length === 0 || !isLatency(name)) return effect;
  const labels =
    lacking.length > MAX_NAMED_CELLS ? [plural(lacking.length, 'cell')] : lacking.map((cell) => cellLabel(plan, cell));
  return `${effect} This leaves out ${listOf(labels, 'and')}, for which there is no such figure.`;
}

/** Describes the largest effect of a single setting on the first main figure. null if the run has no figures. */
function largestEffect({ plan, cells, mainFigures: [name] }: RunSummary): string | null {
  if (name === undefined) return null;
  const rows = cells
    .flatMap((cell) => (cell.figures[name] === undefined ? [] : [{ ...cell.figures[name], cell }]))
    .sort((a, b) => a.median - b.median);
  const lowest = rows[0];
  const highest = rows.at(-1);
  if (lowest === undefined || highest === undefined) return null;
  const label = capitalize(figureLabel(name));
  const shared = (row: typeof lowest, other: typeof lowest | undefined): string[] =>
    plan.dimensions.map(({ name }) => name).filter((name) => row.cell.settings[name] === other?.cell.settings[name]);
  const describe = (row: typeof lowest, other?: typeof lowest): string =>
    `${formatValue(name, row.median)} with ${cellLabel(plan, row.cell, shared(row, other))}`;
  const baseline = rows.find(({ word }) => word === 'baseline');
  const distance = (row: typeof lowest): number => distanceFromOne(row.toBaseline?.[0] ?? 1);
  const [largest] = rows
    .filter(({ word }) => word === 'higher' || word === 'lower')
    .sort((a, b) => shared(b, baseline).length - shared(a, baseline).length || distance(b) - distance(a));
  if (largest !== undefined && baseline !== undefined) {
    return `${label}: ${describe(largest, baseline)}, against ${describe(baseline, largest)}.`;
  }
  const from = formatValue(name, lowest.median);
  const to = formatValue(name, highest.median);
  if (from === to) return `${label}: ${from}.`;
  if (rows.some(({ toBaseline }) => toBaseline !== null)) {
    return `${label}: ${from} to ${to}. No cell differs from the baseline by more than the noise.`;
  }
  const caveat =
    isSpeed(name) && lowest.repeats < MIN_ROUNDS ? ' These are too few measurements for a comparison.' : '';
  return `${label}: from ${describe(lowest)} to ${describe(highest)}.${caveat}`;
}

const gradeMeanings: Readonly<Record<GradeName, string>> = {
  quotable: ', together with the machine.',
  comparable: ': ratios are valid, but absolute numbers hold only for this machine.',
  worthless: ', so they are not shown. The verdict does not depend on noise.',
};

/**
 * Only a question about speed gets a grade. Any other has no sentence, unless the report shows times from a noisy
 * machine. `isBrief` omits the meaning of the grade and the remedy.
 */
export function gradeSentences(summary: RunSummary, { isBrief = false } = {}): string[] {
  const { plan, grade, mainFigures, timedAttempts } = summary;
  const showsSpeeds = mainFigures.some(isSpeed) || (!isBrief && timedAttempts.length > 0);
  const showsNoise = grade.name === 'worthless' && showsSpeeds;
  if (plan.asks !== 'speed') return showsNoise ? [`Times include noise. ${grade.reason}`] : [];
  const speeds = `Speeds are ${grade.name === 'worthless' ? 'too noisy to compare' : grade.name}`;
  if (isBrief) return [`${speeds}. ${grade.reason}`];
  const meaning = showsNoise ? ', so do not quote them.' : gradeMeanings[grade.name];
  return [`${speeds}${meaning} ${grade.reason} ${grade.remedy ?? ''}`.trim()];
}

/** Says what the faults without a loss cannot rule out. */
function confidenceSentences({ cells }: RunSummary): string[] {
  const clean = cells.filter(({ settings, verdict }) => settings.fault !== 'none' && verdict.lost?.found === 0);
  if (clean.length === 0) return [];
  const count = Math.min(...clean.map((cell) => attemptsOf([cell]).length));
  const rate = formatPercent(undetectedFailureRate(count));
  return [
    `Zero does not mean never: after ${plural(count, 'attempt')} without a loss, up to ${rate} of such faults could still cause one (95 % confidence).`,
  ];
}

/** Failed checks and failed attempts. */
export function problems({ attempts }: RunSummary): readonly string[] {
  const all = attempts.flatMap(({ number, cell, status, why, violations }) =>
    (status === 'failed' ? [`failed: ${why?.split('\n')[0]}`] : violations).map(
      (text) => `Attempt ${number} (${cell}): ${text}`,
    ),
  );
  return all.length > MAX_LISTED
    ? [...all.slice(0, MAX_LISTED), `${formatNumber(all.length - MAX_LISTED)} more are in the files of the attempts.`]
    : all;
}

/** What limits the conclusions from a run, and what it takes to repeat it. */
export function conditionsOf(summary: RunSummary): string[] {
  const { level, cells, rounds, seed, baseline, fingerprint } = summary.plan;
  const fixed = Object.entries(cells[0]?.settings ?? {})
    .filter(([name]) => !isSettingName(name) || settingDefinitions[name].levels.includes(level))
    .filter(([name, value]) => cells.every(({ settings }) => Reflect.get(settings, name) === value));
  return [
    ...confidenceSentences(summary),
    ...caveats(summary),
    `${plural(rounds, 'round')} in an order from the seed ${seed}${cells.length > 1 ? `, with the baseline ${baseline}` : ''}.`,
    `All cells had ${fixed.map(([name, value]) => `${name}=${value}`).join(', ')}.`,
    `All processes shared ${describeMachine(fingerprint)}.`,
  ];
}

/** The notes of the plan, and what is missing from the results. */
export function caveats({ plan, attempts, timedAttempts }: RunSummary): readonly string[] {
  const done = new Set(attempts.map(({ round, place }) => `${round}/${place}`)).size;
  const saturated = timedAttempts.filter((attempt) => attempt.rate !== 'max' && !hasLatency(attempt)).length;
  const unsteady = timedAttempts.filter((attempt) => attempt.unsteady && attempt.fault === undefined).length;
  const withController = attempts.filter(({ fault }) => fault?.wasController === true).length;
  const sentences = [
    done < plan.order.length && `The run is incomplete: ${done} of ${plan.order.length} attempts have finished.`,
    saturated > 0 &&
      `The system could not keep up with the rate in ${plural(saturated, 'attempt')}. Saturated attempts have no latency.`,
    unsteady > 0 && `The rate changed by more than 10 % during ${plural(unsteady, 'attempt')}.`,
    withController > 0 &&
      `The fault also hit the active controller in ${plural(withController, 'attempt')}, which makes a failover slower.`,
    attempts.some(({ fingerprint }) => fingerprint !== undefined) &&
      'The commit or the machine changed during the run. Speeds from before the change are not used.',
  ];
  return [...plan.notes, ...sentences.filter((sentence) => sentence !== false)];
}
