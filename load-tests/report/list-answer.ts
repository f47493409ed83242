/** The three answers of a list in words: one value is better, they are the same, or that is undecided. Pure. */
import {
  CONFIDENCE,
  DEFAULT_TOLERANCE,
  excludesEquality,
  MIN_ROUNDS,
  MIN_SAMPLES,
  MIN_SHOPS,
} from '@seatlog/view-contracts/noise';
import { commandLine } from '../engine/plan/command-line.ts';
import type { Plan, PlannedCell } from '../engine/plan/plan.ts';
import { ROUNDS_PER_SHOP } from '../engine/plan/turn-plan.ts';
import type { Run } from '../engine/run-folder/attempt.ts';
import { distanceFromOne } from '../engine/statistics/difference.ts';
import { hasOnlyParts, isSaturated } from '../engine/statistics/load-changes.ts';
import { median } from '../engine/statistics/median.ts';
import { type Pair, type Ranking, rankValues } from '../engine/statistics/rank-values.ts';
import { saleLabel, formatInterval, formatPercent, formatValue, listOf, plural } from './labels.ts';

/** The commands in which these settings make a difference on one machine. */
const EXAMPLES = {
  partitions: '--rate 30 --seconds 6 --work-per-seat 100ms --workers 4 --mix pairs=0 --partitions 1,2,4',
  acks: '--rate 20 --seconds 6 --replica-distance two-regions --acks 1,all',
};

export const flagsOf = ({ dimensions }: Plan, { settings }: PlannedCell): string =>
  dimensions.map(({ name }) => `--${name === 'queue-pace' ? 'pace' : name} ${settings[name]}`).join(' ');

const namesOf = (plan: Plan, values: readonly PlannedCell[]): string =>
  listOf(
    values.map((value) => flagsOf(plan, value)),
    'and',
  );

/** A turn and a whole test have different figures, so the label says which one is meant. */
const labelOf = ({ from, deciding }: Pair): string => `${saleLabel(deciding.name)}${from.turns ? ' in a turn' : ''}`;

export function answerSentence(plan: Plan, { answer, leaders, values, pairs, shown, open }: Ranking): string {
  const { name, before, after, interval } = shown.deciding;
  if (answer === 'undecided') return undecidedSentence(plan, shown);
  if (answer === 'same')
    return excludesEquality(interval)
      ? `There is a small difference between ${namesOf(plan, values)}, of at most ${withinText(pairs)}.`
      : `${namesOf(plan, values)} are the same within ${withinText(pairs)}.`;
  const figures = `the ${labelOf(shown)} is ${formatValue(name, after)}, against ${formatValue(name, before)} with ${flagsOf(plan, shown.from)}`;
  const risk = shown.to.settings.acks === 'all' ? '' : ', but a broker that fails can then lose accepted orders';
  const [better, best] = /Ms$|PerSecond$/.test(name) ? ['faster', 'fastest'] : ['better', 'best'];
  const claim = open
    ? `${flagsOf(plan, shown.to)} is ${better} than ${flagsOf(plan, shown.from)}`
    : `${namesOf(plan, leaders)} ${leaders.length > 1 ? 'are' : 'is'} ${best}`;
  return `${claim}: ${figures}${risk}.`;
}

function undecidedSentence(plan: Plan, { from, to, deciding: { interval, isAhead } }: Pair): string {
  if (isAhead && interval !== null)
    return `It is undecided whether ${flagsOf(plan, to)} is faster than ${flagsOf(plan, from)}, or was only lucky.`;
  return `It is undecided whether ${namesOf(plan, [from, to])} differ${excludesEquality(interval) ? ' by enough to matter' : ''}.`;
}

/** Small figures can be the same although their ratio is large, so these have their bound in their own unit. */
function withinText(pairs: readonly Pair[]): string {
  const bounds = pairs
    .flatMap(({ changes }) => changes)
    .flatMap(({ name, before, interval }) =>
      (interval ?? []).map((end) => ({ name, share: distanceFromOne(end), amount: before * Math.abs(end - 1) })),
    );
  const shares = bounds.map(({ share }) => share).filter((share) => share <= DEFAULT_TOLERANCE);
  const [small] = bounds.filter(({ share }) => share > DEFAULT_TOLERANCE).sort((a, b) => b.amount - a.amount);
  const percent = `${Math.ceil(100 * Math.max(0.01, ...shares))} %`;
  return small === undefined ? percent : `${percent} or ${formatValue(small.name, small.amount)}`;
}

export function intervalSentence(plan: Plan, pair: Pair): string {
  const { from, to, deciding } = pair;
  if (deciding.interval !== null)
    return `With ${formatPercent(CONFIDENCE)} confidence, the ${labelOf(pair)} with ${flagsOf(plan, to)} is ${formatInterval(deciding.interval)} that with ${flagsOf(plan, from)}.`;
  if (from.turns) return `An answer needs at least ${MIN_ROUNDS} turns of each value.`;
  return [from, to].some((value) => hasOnlyParts(value) && isSaturated(value))
    ? 'The machine was saturated, so single tests differ by chance.'
    : `Measuring the noise of the ${labelOf(pair)} takes ${MIN_SAMPLES} tests of each value.`;
}

/** Says what the interval rests on. */
export function evidenceSentence(plan: Plan, { answer, shops, shown: { from, to, deciding } }: Ranking): string {
  if (deciding.interval === null) return '';
  if (hasOnlyParts(from))
    return from.isSimulated
      ? ''
      : `That covers only the noise within a test, and \`--repeats ${MIN_SAMPLES}\` adds the noise between tests.`;
  if (from.turns === undefined) return '';
  if (answer === 'better') return `${flagsOf(plan, to)} won in each of its ${shops} shops.`;
  return deciding.isAhead && shops < MIN_SHOPS
    ? 'A winner must also win in a second shop.'
    : 'That allows for the luck by which equal shops differ.';
}

/** Says what would decide the pair that is still open. */
export function remedySentence({ plan, turns }: Run, { answer, open }: Ranking): string {
  if (open === undefined) return '';
  const { countNeeded, interval } = open.deciding;
  const question = answer === 'better' ? `whether ${namesOf(plan, [open.from, open.to])} differ` : 'it';
  if (countNeeded === undefined)
    return `More time is unlikely to decide ${question}. Stop other programs, or compare values that are further apart.`;
  const verb = interval === null || hasOnlyParts(open.from) ? 'may' : 'would probably';
  if (turns === undefined) return `\`--repeats ${countNeeded}\` ${verb} decide ${question}.`;
  const [first] = turns;
  const turnMs = median(turns.map(({ startMs, endMs }) => endMs - startMs));
  const shopsMs = first ? first.startMs + ROUNDS_PER_SHOP * plan.cells.length * turnMs : (plan.load?.compareForMs ?? 0);
  const minutes = Math.ceil((countNeeded * shopsMs) / 60_000);
  return `Run it again with \`--for ${minutes}m\`, which ${verb} decide ${question}.`;
}

/** Says why partitions or acks showed no difference, and where they do. */
export function lessons({ dimensions }: Plan, { answer, values }: Ranking): string[] {
  if (answer === 'better') return [];
  const causes = values.flatMap(({ attempts }) => attempts.map(({ bottleneck }) => bottleneck?.cause ?? ''));
  const has = (...names: string[]): boolean => causes.some((cause) => names.includes(cause));
  const limit = has('hot-key')
    ? 'a hot key sent most orders to one of them'
    : values.every(({ settings }) => settings.partitions >= settings.workers)
      ? 'every worker already had one'
      : 'the workers did not set the pace';
  // If the table names a setting as a cause, no sentence may say that it does not matter.
  const reasons = {
    partitions:
      !has('idle-workers', 'uneven-partitions') && `Partitions help by putting idle workers to work, but ${limit}.`,
    acks:
      !has('replication') &&
      values.every(({ settings }) => settings['replica-distance'] === 0) &&
      'acks=all waits for the followers, which respond at once on one machine. Use it, because it loses no order if a broker fails.',
  };
  return dimensions.flatMap(({ name }) =>
    (name === 'partitions' || name === 'acks') && reasons[name]
      ? `${reasons[name]} To see ${name} matter, run \`${commandLine('load', EXAMPLES[name].split(' '))}\`.`
      : [],
  );
}

/** A line of the progress. */
export function answerSoFar(run: Run): string {
  const ranking = rankValues(run);
  if (ranking === null) return 'no answer yet';
  const { round, shop = 1 } = run.turns?.at(-1) ?? { round: ranking.rounds };
  const state =
    shop > ranking.shops
      ? `The fresh shops count after ${MIN_ROUNDS} turns.`
      : intervalSentence(run.plan, ranking.shown);
  return `after ${plural(round, run.turns ? 'turn' : 'test')} of each value: ${state}`;
}

/** The answer for programs. `interval` is for the figure of the cell `to`, divided by that of `from`. */
export function answerOutput(run: Run) {
  const ranking = rankValues(run);
  if (ranking === null) return null;
  const { answer, leaders, rounds, shown } = ranking;
  const { name: figure, interval } = shown.deciding;
  const best = answer === 'better' ? leaders.map(({ cell }) => cell) : [];
  return {
    answer,
    best,
    rounds,
    figure,
    from: shown.from.cell,
    to: shown.to.cell,
    interval: interval && [...interval],
    confidence: CONFIDENCE as number,
  };
}
