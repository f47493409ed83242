/** Settings that add waiting instead of work. A busy processor hardly changes the figures that this waiting dominates. */
import { type Plan, settingsOfCells } from './plan.ts';
import type { LevelName, Settings } from './settings.ts';

/** Shorter waits disappear in the noise of a busy machine. */
const MIN_DOMINANT_MS = 5;

const OF_WORK = ['confirmedPerSecond', 'theoryPerSecond', 'confirmP50Ms', 'maxBacklog'];

type Waiting = Pick<Settings, 'work-per-seat' | 'replica-distance'>;

/** Returns the figures that simulated waiting dominates, the most important one first. */
export function waitingFigures(level: LevelName, cells: readonly Settings[]): readonly string[] {
  const has = (name: keyof Waiting): boolean => cells.some((settings) => settings[name] >= MIN_DOMINANT_MS);
  const hasFault = level === 'ticketing' && cells.some(({ fault }) => fault !== 'none');
  return [
    ...(has('work-per-seat') ? OF_WORK : []),
    ...(has('replica-distance') ? (hasFault ? ['beforeFaultP50Ms'] : ['p50Ms', 'p95Ms', 'p99Ms']) : []),
  ];
}

export const waitingFiguresOf = (plan: Plan): readonly string[] => waitingFigures(plan.level, settingsOfCells(plan));

/** Returns a phrase such as "50 ms of work per seat", or null if nothing is simulated. */
export function simulatedText(cells: readonly Waiting[]): string | null {
  const phrase = (name: keyof Waiting, what: string): string[] => {
    const values = cells.map((settings) => settings[name]);
    const min = Math.min(...values);
    const max = Math.max(...values);
    return max > 0 ? [`${min < max ? `${min} to ` : ''}${max} ms ${what}`] : [];
  };
  const phrases = [
    ...phrase('work-per-seat', 'of work per seat'),
    ...phrase('replica-distance', 'between the brokers'),
  ];
  return phrases.join(' and ') || null;
}
