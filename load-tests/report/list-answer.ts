/** The three answers of a list in words: one value is better, they are the same, or that is undecided. Pure. */
import { DEFAULT_TOLERANCE, MIN_SAMPLES } from '@seatlog/view-contracts/noise';
import { commandLine } from '../engine/plan/command-line.ts';
import type { Plan, PlannedCell } from '../engine/plan/plan.ts';
import type { Run } from '../engine/run-folder/attempt.ts';
import { distanceFromOne } from '../engine/statistics/difference.ts';
import { hasOnlyParts, isSaturated } from '../engine/statistics/load-changes.ts';
import { type Pair, type Ranking, rankValues } from '../engine/statistics/rank-values.ts';
import { figureLabel, formatInterval, formatValue, listOf, plural } from './labels.ts';

/** The commands in which these settings make a difference on one machine. */
const EXAMPLES = {
  partitions: '--rate 30 --seconds 6 --work-per-seat 100ms --workers 4 --mix pairs=0 --partitions 1,2,4',
  acks: '--rate 20 --seconds 6 --replica-distance two-regions --acks 1,all',
};

export const flagsOf = ({ dimensions }: Plan, { settings }: PlannedCell): string =>
  dimensions.map(({ name }) => `--${name} ${settings[name]}`).join(' ');

const namesOf = (plan: Plan, values: readonly PlannedCell[]): string =>
  listOf(
    values.map((value) => flagsOf(plan, value)),
    'and',
  );

export function answerSentence(plan: Plan, { answer, leaders, values, pairs, shown, open }: Ranking): string {
  if (answer === 'same') return `${namesOf(plan, values)} are the same within ${withinText(pairs)}.`;
  if (answer === 'undecided') return `It is undecided whether ${namesOf(plan, [shown.from, shown.to])} differ.`;
  const { name, before, after } = shown.deciding;
  const figures = `the ${figureLabel(name)} is ${formatValue(name, after)}, against ${formatValue(name, before)} with ${flagsOf(plan, shown.from)}`;
  const risk = shown.to.settings.acks === 'all' ? '' : ', but a broker that fails can then lose accepted orders';
  const [better, best] = /Ms$|PerSecond$/.test(name) ? ['faster', 'fastest'] : ['better', 'best'];
  const claim = open
    ? `${flagsOf(plan, shown.to)} is ${better} than ${flagsOf(plan, shown.from)}`
    : `${namesOf(plan, leaders)} ${leaders.length > 1 ? 'are' : 'is'} ${best}`;
  return `${claim}: ${figures}${risk}.`;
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

export function intervalSentence(plan: Plan, { from, to, deciding: { name, interval } }: Pair): string {
  if (interval !== null)
    return `The ${figureLabel(name)} with ${flagsOf(plan, to)} is ${formatInterval(interval)} that with ${flagsOf(plan, from)}.`;
  return [from, to].some((value) => hasOnlyParts(value) && isSaturated(value))
    ? 'The machine was saturated, so single tests differ by chance.'
    : `Measuring the noise of the ${figureLabel(name)} takes ${MIN_SAMPLES} rounds.`;
}

/** Says what would decide the pair that is still open. */
export function remedySentence({ plan, turns = [] }: Run, { answer, open, rounds }: Ranking): string {
  if (open === undefined) return '';
  const { countNeeded, interval } = open.deciding;
  const question = answer === 'better' ? `whether ${namesOf(plan, [open.from, open.to])} differ` : 'it';
  if (countNeeded === undefined)
    return `More rounds are unlikely to decide ${question}. Stop other programs, or compare values that are further apart.`;
  const [first, last] = [turns[0], turns.at(-1)];
  const verb = interval === null || hasOnlyParts(open.from) ? 'may' : 'would probably';
  if (first === undefined || last === undefined) return `\`--repeats ${countNeeded}\` ${verb} decide ${question}.`;
  const minutes = Math.ceil((first.startMs + ((countNeeded + 1) * (last.endMs - first.startMs)) / rounds) / 60_000);
  return `About ${countNeeded} rounds instead of ${rounds} ${verb} decide ${question}, so allow \`--for ${minutes}m\`.`;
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
  return `after ${plural(ranking.rounds, 'round')}: ${answerSentence(run.plan, ranking)} ${intervalSentence(run.plan, ranking.shown)}`;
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
  };
}
