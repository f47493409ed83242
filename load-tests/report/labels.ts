/** Words and number formats that all reports share. */
import { type FaultStep, parseDuration, parseFault } from '../run/plan/fault-steps.ts';
import { isSettingName } from '../run/plan/matrix.ts';
import { settingDefinitions, type SettingValue } from '../run/plan/settings.ts';
import type { Plan, PlannedCell } from '../run/plan/plan.ts';
import { simulatedText } from '../run/plan/simulated-waiting.ts';
import type { Run } from '../run/run-folder/attempt.ts';
import { FAN_STEPS } from '../run/run-folder/rehearsal.ts';
import type { CellOutcome, Figure } from '../run/statistics/cell.ts';
import { formatNumber, formatValue, plural, unitOf } from '../run/statistics/numbers.ts';

export { formatMs, formatNumber, formatPercent, formatValue, plural } from '../run/statistics/numbers.ts';

const figureLabels: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    Object.entries(FAN_STEPS).flatMap(([step, { name }]) =>
      [50, 99].map((percent) => [`${step}P${percent}Ms`, `p${percent} of ${name}`] as const),
    ),
  ),
  errorFans: 'number of fans who saw an error',
  allTakenMs: 'time until every seat was sold or in an abandoned basket',
  mostSoldMs: 'time to 90 % of the orders',
  soldOutMs: 'time until sold out',
  soldOutToldP50Ms: 'p50 of the wait for "sold out"',
  soldOutToldP99Ms: 'p99 of the wait for "sold out"',
  turnedAwayP50Ms: 'p50 of the wait for a no',
  turnedAwayP99Ms: 'p99 of the wait for a no',
  offeredPerSecond: 'offered rate',
  ratePerSecond: 'acknowledged rate',
  acked: 'acknowledged',
  failed: 'failed requests',
  failedShare: 'failed requests',
  failedBuyerShare: 'failed buyers',
  noResponseBuyers: 'buyers without a response',
  heldBackBuyers: 'buyers who found all connections in use',
  acceptedAfterLeaving: 'orders accepted after their buyers had left',
  soldOutShare: 'share of buyers who found no free seat',
  confirmedPerSecond: 'confirmed rate',
  confirmP50Ms: 'p50 to the ticket',
  confirmP95Ms: 'p95 to the ticket',
  confirmP99Ms: 'p99 to the ticket',
  confirmMaxMs: 'longest time to the ticket',
  maxBacklog: 'peak backlog',
  drainMs: 'time to drain the backlog',
  noTicketMs: 'longest time without a ticket',
  noCaptureMs: 'longest time without a capture',
  stallMs: 'longest time without a confirmation',
  limitPerSecond: 'highest rate that held',
  queuedShare: 'share of buyers who had to queue',
  maxMs: 'highest latency',
  cpuMsPerOrder: 'CPU time per order',
  p50Ms: 'p50 latency',
  p90Ms: 'p90 latency',
  p95Ms: 'p95 latency',
  p99Ms: 'p99 latency',
  p999Ms: 'p99.9 latency',
  fromSendP50Ms: 'p50 from send',
  fromSendP99Ms: 'p99 from send',
  fromSendMaxMs: 'max from send',
  toConsumerP50Ms: 'p50 to the consumer',
  toConsumerP99Ms: 'p99 to the consumer',
  cpuMsPerThousand: 'CPU time per 1,000',
  brokerCpuMsPerSecond: 'broker CPU time per second',
  leaderlessMs: 'time without a leader',
  unavailableMs: 'time without an acknowledgement',
  wholeMs: 'time until repaired',
  takeoverMs: 'time until the successor has caught up',
  isrShrinkMs: 'time until the ISR shrinks',
  coordinatorReadyMs: 'time until the coordinator responds',
  cpuMicrosPerMebibyte: 'broker CPU time per MiB',
  zeroCopyShare: 'sent as file regions',
  logMegabytes: 'log size',
  indexBytes: 'index size',
  lostMegabytes: 'lost data',
};

/** Without an entry above, the label follows from the name: `recordsPerBatch` is "records per batch". */
export function figureLabel(name: string): string {
  const words = name.replace(/(Ms|PerSecond|Megabytes)$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return figureLabels[name] ?? words.replace('cpu', 'CPU');
}

/** The label in a load test. Brokers acknowledge records, but a shop accepts orders. */
export const saleLabel = (name: string): string =>
  ({
    dropped: 'buyers whom the generator could not send',
    lost: 'lost orders',
    oversold: 'seats sold twice',
    acked: 'accepted orders',
  })[name] ??
  figureLabel(name)
    .replace('acknowledged', 'accepted')
    .replace(/(?<=^p[\d.]+) latency/, ' to the response');

/** Returns the interval of a ratio, as in `0.91 to 1.08 times`. */
export function formatInterval(interval: readonly number[]): string {
  const ends = interval.map((end) =>
    end >= 0.1 && end < 10 ? end.toFixed(2) : formatNumber(Number(end.toPrecision(2))),
  );
  return `${[...new Set(ends)].join(' to ')} times`;
}

export const optional = (value?: number | null): string => (typeof value === 'number' ? formatNumber(value) : '–');

/** Returns `13 ms (12–15)`. The range is left out if its ends are equal. */
export function formatFigure(name: string, { median, low, high }: Figure): string {
  const [, factor] = unitOf(name, median);
  const [from, to] = [formatNumber(low * factor), formatNumber(high * factor)];
  return `${formatValue(name, median)}${from === to ? '' : ` (${from}–${to})`}`;
}

export function formatComparison({ word, toBaseline }: Figure): string {
  if (toBaseline === null || (word !== 'higher' && word !== 'lower')) return word ?? '';
  return `${word} ×${formatNumber(Number(toBaseline[0].toPrecision(2)))}`;
}

export function formatOutcome(outcome: CellOutcome | undefined): string {
  if (outcome === undefined) return '–';
  if (outcome.found === null) return '? unknown';
  if (outcome.found > 0) return `✗ ${formatNumber(outcome.found)}`;
  return outcome.asExpected === false ? '! 0' : '✓ 0';
}

export function listOf(words: readonly string[], conjunction: 'and' | 'or'): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${conjunction} ${words.at(-1)}`;
}

export function capitalize(text: string): string {
  return /^p\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns the simulated waiting of the cells, or of the demo that was the target. null if there was none. */
export function simulatedIn({ plan, attempts }: Pick<Run, 'plan' | 'attempts'>): string | null {
  const ofTarget = attempts
    .flatMap(({ shop }) => shop?.simulated ?? [])
    .map(({ workPerSeatMs, replicaDistanceMs }) => ({
      'work-per-seat': workPerSeatMs,
      'replica-distance': replicaDistanceMs,
    }));
  return simulatedText(ofTarget.length > 0 ? ofTarget : plan.cells.map(({ settings }) => settings));
}

export const simulationNotes = (...runs: readonly Run[]): string[] =>
  runs.flatMap((run) => (simulatedIn(run) === null ? [] : `Simulated in ${run.plan.run}: ${simulatedIn(run)}.`));

/** Returns a value as an option takes it, with its unit. */
export function settingText(name: string, value: SettingValue = 'default'): string {
  const unit = isSettingName(name) && name !== 'seconds' ? settingDefinitions[name].unit : undefined;
  return unit === 'ms' && Number(value) >= 1000 ? `${Number(value) / 1000}s` : `${value}${unit ?? ''}`;
}

/** Returns the settings that vary, as in `acks=1 partitions=6`. */
export function cellLabel({ dimensions }: Plan, { settings }: PlannedCell, without: readonly string[] = []): string {
  const names = dimensions.map(({ name }) => name).filter((name) => !without.includes(name));
  return names.map((name) => `${name}=${settingText(name, settings[name])}`).join(' ') || 'all attempts';
}

export function describeCommit({ commit, changed }: Plan['fingerprint']): string {
  return commit === null ? 'unknown commit' : `commit ${commit.slice(0, 7)}${changed ? ' with changes' : ''}`;
}

export function describeMachine(fingerprint: Plan['fingerprint']): string {
  const { cores, cpu, memoryGiB, system, node } = fingerprint;
  return `${plural(cores, 'core')} (${cpu}), ${memoryGiB} GiB, ${system}, Node.js ${node}, ${describeCommit(fingerprint)}`;
}

const brokerFaultLabels: Readonly<Record<string, string>> = {
  'kill-leader': 'leader killed',
  'kill-controller': 'active controller killed',
  'kill-two': 'two brokers killed',
  'pause-leader': 'leader paused',
  'stop-leader': 'leader shut down',
  'cut-leader': 'leader cut off',
  'lose-leader': 'leader and its disk lost',
  'lost-responses': 'responses lost',
  'corrupt-requests': 'requests corrupted',
  'slow-followers': 'followers delayed',
  'hold-followers': 'followers held back',
  'hold-follower': 'one follower held back',
  'truncate-leader': 'leader killed and half of its log lost',
  'pause-followers': 'followers paused',
  'add-partitions': 'number of partitions increased',
  random: 'one chosen at random',
};

const faultLabels: Readonly<Record<string, string>> = {
  ...brokerFaultLabels,
  'kill-worker': 'worker killed',
  'kill-api': 'booking API killed',
  'kill-relay': 'outbox relay killed',
  'kill-redis': 'Redis killed',
  'kill-provider': 'payment provider killed',
  'provider-outage': 'payment provider unavailable',
  'flush-redis': 'Redis emptied',
  'stall-postgres': 'PostgreSQL stalled',
  'stop-postgres': 'PostgreSQL shut down',
};

/** A fault of the brokers without a time follows the previous one. All others are independent, and may coincide. */
export function faultLabel(fault: string): string {
  const sequences: string[][] = [];
  let ofBrokers: string[] | undefined;
  for (const step of parseFault(fault)) {
    const isOfBrokers = step.name in brokerFaultLabels;
    if (isOfBrokers && step.atMs === null && ofBrokers) ofBrokers.push(stepLabel(step));
    else sequences.push([stepLabel(step)]);
    if (isOfBrokers && (step.atMs !== null || !ofBrokers)) ofBrokers = sequences.at(-1);
  }
  const texts = sequences.map((labels) => labels.join(', then '));
  const label = listOf(texts, 'and') || 'no fault';
  // The name of a process keeps its spelling.
  return /^(kill|pause):/.test(fault) ? label : capitalize(label);
}

function stepLabel({ name, argument, atMs }: FaultStep): string {
  const at = atMs === null ? '' : ` at ${atMs / 1000} s`;
  const [process, length] = argument?.split(':') ?? [];
  if (process !== undefined && (name === 'kill' || name === 'pause'))
    return `${process} ${name === 'kill' ? 'killed' : 'paused'}${length ? ` for ${formatValue('Ms', parseDuration(length))}` : ''}${at}`;
  const times = name.startsWith('kill-') && Number(argument) > 1;
  const detail = argument === null ? '' : times ? ` ${argument} times` : ` (${argument})`;
  return `${faultLabels[name] ?? name}${detail}${at}`;
}
