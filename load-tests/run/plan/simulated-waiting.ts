/** Settings that add waiting instead of work. A busy processor hardly changes the figures that this waiting dominates. */
import type { Settings } from './settings.ts';

/** Shorter waits disappear in the noise of a busy machine. */
const MIN_DOMINANT_MS = 5;

type Waiting = Pick<Settings, 'work-per-seat' | 'replica-distance'>;

export const hasWaiting = (cells: readonly Waiting[]): boolean =>
  cells.some((settings) => Math.max(settings['work-per-seat'], settings['replica-distance']) >= MIN_DOMINANT_MS);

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
