/**
 * What `seatlog lab serve` provides under `/lab`, and the console under `/api/lab`. Sentences and formatted figures come
 * from the lab, so that the page, the terminal and the report agree.
 */

export interface LabSetting {
  readonly name: string;
  readonly description: string;
  readonly default: string;
  /** Null if the setting accepts numbers or text. */
  readonly choices: readonly string[] | null;
  /** Values that the predefined experiments use. */
  readonly suggestions: readonly string[];
  /** Plain names and a sentence for values that do not explain themselves. */
  readonly meanings?: readonly { readonly value: string; readonly name: string; readonly sentence: string }[];
}

export interface LabExperiment {
  readonly name: string;
  readonly question: string;
  /** The values of its settings, including `level` and `repeats`. */
  readonly values: Readonly<Record<string, readonly string[]>>;
}

/** `GET /lab/experiments` */
export interface LabCatalogue {
  readonly experiments: readonly LabExperiment[];
  readonly replays: readonly { readonly name: string; readonly question: string }[];
  /** By level. */
  readonly settings: Readonly<Record<string, readonly LabSetting[]>>;
  /** Whether the demo is stopped during a run. */
  readonly stopsDemo: boolean;
}

/**
 * Response to `POST /lab/runs`, whose body is a matrix as in a file. With `?experiment=`, the body overrides settings of
 * a predefined experiment. `?dryRun=true` starts nothing.
 */
export interface LabPlan {
  readonly id: string;
  readonly name: string;
  readonly question: string | null;
  readonly command: string;
  readonly createdAt: string;
  readonly cells: number;
  readonly rounds: number;
  readonly attempts: number;
  readonly estimatedSeconds: number;
  readonly notes: readonly string[];
}

/** `GET /lab/runs` returns a list of these, the latest first. */
export interface LabRunSummary extends LabPlan {
  readonly state: 'running' | 'finished' | 'interrupted' | 'failed';
}

export interface LabSecond {
  readonly second: number;
  readonly offered: number;
  readonly acked: number;
  readonly p99Ms: number | null;
  readonly lag: number | null;
  readonly isr: number | null;
}

/** `GET /lab/runs/:id`, and the subject `lab/<id>` of the console. */
export interface LabRun extends LabRunSummary {
  readonly level: string;
  readonly finishedAttempts: number;
  /** The latest attempt. */
  readonly attempt: {
    readonly number: number;
    readonly of: number;
    readonly label: string;
    readonly etaSeconds: number;
    /** Planned duration of the measurement. */
    readonly seconds: number;
    readonly series: readonly LabSecond[];
  } | null;
  /** The latest steps and faults, oldest first. */
  readonly messages: readonly string[];
}

export interface LabFigure {
  readonly median: number;
  readonly low: number;
  readonly high: number;
  /** Such as `13 ms`. */
  readonly text: string;
  /** Such as `(12–15)`. */
  readonly range: string;
  /** Against the baseline, or against the compared run. */
  readonly comparison: string;
  readonly compared: Pick<LabFigure, 'median' | 'low' | 'high'> | null;
}

export interface LabOutcome {
  /** Null if it could not be determined. */
  readonly found: number | null;
  readonly asExpected: boolean | null;
  /** What the compared run found. */
  readonly compared?: number | null | undefined;
}

export interface LabCell {
  readonly label: string;
  readonly fault: string;
  /** One for each of `LabResults.dimensions`. */
  readonly values: readonly string[];
  readonly examined: number;
  readonly verdict: Readonly<Record<string, LabOutcome>>;
  readonly figures: Readonly<Record<string, LabFigure>>;
  /** Its latest attempt, if that has a series. */
  readonly timeline: {
    readonly ackedPerSecond: readonly number[];
    readonly lost: number | null;
    readonly fault: { readonly atMs: number; readonly leaderlessMs: number | null } | null;
  } | null;
}

/** `GET /lab/runs/:id/results`, optionally with `?compare=<id>`. */
export interface LabResults {
  readonly headline: string;
  readonly detail: string;
  readonly grade: string;
  /** Only a question about speed shows its grade. */
  readonly asks: 'speed' | 'correctness';
  readonly unit: 'order' | 'record';
  /** Settings that vary, except the fault. */
  readonly dimensions: readonly string[];
  readonly verdicts: readonly string[];
  /** The most important one first. */
  readonly figures: readonly { readonly name: string; readonly label: string }[];
  readonly cells: readonly LabCell[];
  /** Of the latest attempt of a replay with one cell. */
  readonly findings: readonly {
    readonly statement: string;
    readonly expected: string;
    readonly found: string;
    readonly held: boolean;
  }[];
  /** Failed attempts and checks. */
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}
