import {
  defaultSettings,
  detectableDifference,
  type Fitness,
  formatPercent,
  levelOf,
  type Plan,
  plural,
  settingText,
  simulatedText,
} from '@seatlog/load-tests';
import { terminalText } from '@seatlog/runtime';
import { cellText, formatDuration } from '../load/progress-text.ts';

export function planText({ question, level, cells, order, rounds, estimatedSeconds, seed, baseline }: Plan): string {
  const cellCount = plural(cells.length, 'cell');
  const round = order.some(({ twin }) => twin) ? `(${cellCount} + 1 twin)` : cellCount;
  const duration = `about ${formatDuration(estimatedSeconds)} (${formatDuration(estimatedSeconds / rounds)} per round)`;
  const bytes = Math.max(...cells.map(({ settings }) => levelOf(level).estimateBytes?.(settings) ?? 0));
  const simulated = simulatedText(cells.map(({ settings }) => settings));
  const disk = bytes > 0 ? `, ${Math.ceil(bytes / 1e8) / 10} GB on disk` : '';
  return [
    question === null ? '' : `${terminalText(question.trim())}\n`,
    `${round} × ${plural(rounds, 'round')} = ${plural(order.length, 'attempt')}; ${duration}${disk}\n`,
    cells.length === 1 ? `  seed ${seed}\n` : `  random order from seed ${seed}; baseline: ${cellText(baseline)}\n`,
    simulated === null ? '' : `  simulated: ${simulated}\n`,
  ].join('');
}

export function dryRunText(plan: Plan, fitness: Fitness | null): string {
  const cells = plan.cells.length === 1 ? [] : [...plan.cells.map(({ cell }) => `  ${cellText(cell)}`), ''];
  const sensitivity = plan.asks === 'speed' ? [sensitivityText(fitness, plan.rounds)] : [];
  return [planText(plan), ...sharedSettings(plan), ...cells, ...plan.notes, ...sensitivity, ''].join('\n');
}

/** The settings of all cells that are not the defaults, as they were understood. */
function sharedSettings({ cells, level }: Plan): string[] {
  const defaults = { ...defaultSettings, ...levelOf(level).defaults };
  const shared = Object.entries(cells[0]?.settings ?? {})
    .filter(([name, value]) => value !== Reflect.get(defaults, name))
    .filter(([name, value]) => cells.every(({ settings }) => Reflect.get(settings, name) === value))
    .map(([name, value]) => `${name}=${settingText(name, value)}`);
  return shared.length === 0 ? [] : [terminalText(`  all cells: ${shared.join(' ')}`)];
}

export function sensitivityText(fitness: Fitness | null, rounds: number): string {
  if (fitness === null) return 'Run seatlog lab fit to see which differences this machine can show.';
  const difference = detectableDifference(fitness.spread, rounds);
  const effort = `With ${plural(rounds, 'round')} and the measured noise of ${formatPercent(fitness.spread)}`;
  return difference === null
    ? `${effort}, a run cannot show differences. Use more --repeats.`
    : `${effort}, nine of ten runs find a difference of ${formatPercent(difference)}.`;
}
