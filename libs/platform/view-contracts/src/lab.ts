/** What the stage provides under `/lab`, and the console under `/api/lab`. The results of a run are in its report. */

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
  /** The studies of a sale. They are started like experiments. */
  readonly studies: readonly { readonly name: string; readonly question: string }[];
  readonly replays: readonly { readonly name: string; readonly question: string }[];
  /** By level. */
  readonly settings: Readonly<Record<string, readonly LabSetting[]>>;
  /** Whether the demo is stopped during a run. */
  readonly stopsDemo: boolean;
}

/**
 * Response to `POST /lab/runs`, whose body maps options to their values. With `?experiment=`, the body overrides settings of
 * a predefined experiment or study. `?dryRun=true` starts nothing.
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
  /** The YAML that repeats a load test of a sale. */
  readonly file: string | null;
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
