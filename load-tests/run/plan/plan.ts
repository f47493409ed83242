/** The content of `plan.json`, which never changes after a run has started. */
import type { Fingerprint } from '../machine/fingerprint.ts';
import type { LoadPlan } from './load-plan.ts';
import type { ConfigName, LevelName, SettingName, Settings, SettingValue } from './settings.ts';

export interface Dimension {
  readonly name: SettingName | ConfigName;
  /** In the order in which the user listed them. */
  readonly values: readonly SettingValue[];
}

export interface PlannedCell {
  /** The settings that vary, sorted by name: `acks=1,partitions=6`. `all` if none varies. */
  readonly cell: string;
  readonly settings: Settings;
}

export interface PlannedAttempt {
  /** From 1, like `place`. */
  readonly round: number;
  /** Position within the round. */
  readonly place: number;
  readonly cell: string;
  /** Whether this is the second measurement of the baseline in its round. */
  readonly twin: boolean;
}

export interface Plan {
  /** Name of the run folder. */
  readonly run: string;
  readonly name: string;
  readonly question: string | null;
  /** Noise only fails a run that asks about speed. */
  readonly asks: 'speed' | 'correctness';
  readonly level: LevelName;
  readonly command: string;
  readonly createdAt: string;
  readonly seed: number;
  readonly rounds: number;
  readonly dimensions: readonly Dimension[];
  readonly cells: readonly PlannedCell[];
  readonly baseline: string;
  /** Runs with a single cell and a single round have no twin. */
  readonly order: readonly PlannedAttempt[];
  /** Limits for verdicts and figures, by their names. */
  readonly thresholds: Readonly<Record<string, number>>;
  /** The figures that answer the question, the most important one first. Empty if the report chooses. */
  readonly figures: readonly string[];
  /** Sentences for readers of the report, such as "acks 0 and 1 turn idempotence off". */
  readonly notes: readonly string[];
  readonly estimatedSeconds: number;
  readonly fingerprint: Fingerprint;
  /** Only in a run of `seatlog load`. */
  readonly load?: LoadPlan;
  /** Only in a study with questions: their names. Each has a plan of its own, and this one only sums them up. */
  readonly questions?: readonly string[];
}

/** Format version of all files in the folder of a run. */
export const RUN_VERSION = 4;

export const planFile = (plan: Plan): string => `${JSON.stringify({ version: RUN_VERSION, ...plan })}\n`;

const RENAMED_SETTINGS: Readonly<Record<string, SettingName>> = { pace: 'time-factor', 'queue-pace': 'pace' };
const RENAMED_PROFILES: Readonly<Record<string, string>> = { spike: 'peak', crowd: 'queue' };

/** Version 1 had other names for two settings and two profiles. The names of its cells stay, because attempts refer to them. */
export function fromVersion1(plan: Plan): Plan {
  const valueOf = (name: string, value: SettingValue): SettingValue =>
    (name === 'profile' && RENAMED_PROFILES[value]) || value;
  const renamed = (settings: Settings) =>
    Object.entries(settings).map(([name, value]) => [RENAMED_SETTINGS[name] ?? name, valueOf(name, value)]);
  return {
    ...plan,
    cells: plan.cells.map((cell) => ({ ...cell, settings: Object.fromEntries(renamed(cell.settings)) as Settings })),
    dimensions: plan.dimensions.map(({ name, values }) => ({
      name: RENAMED_SETTINGS[name] ?? name,
      values: values.map((value) => valueOf(name, value)),
    })),
  };
}

export const settingsOfCells = ({ cells }: Pick<Plan, 'cells'>): Settings[] => cells.map(({ settings }) => settings);
