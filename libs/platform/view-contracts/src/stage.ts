/** Processes of the demo, which the console can pause, kill and start in lab mode. */
import { z } from 'zod';

/** `GET /api/stage/processes` returns a list of these. */
export interface StageProcess {
  /** Such as `broker-2` or `reservation-worker`. */
  readonly name: string;
  /** Of the latest run. 0 if it is not known. */
  readonly pid: number;
  readonly state: 'running' | 'paused' | 'starting' | 'stopping' | 'down';
  /** Set while a run of the lab has stopped the shop. */
  readonly isSuspended?: true;
  /** Only brokers have one. */
  readonly logDirectory?: string;
  /** Only containers have one. The stage cannot read their logs, so they have no `lastError`. */
  readonly logCommand?: string;
  /** The latest warning or error in its log since the demo was ready. */
  readonly lastError?: { readonly at: number; readonly text: string } | undefined;
}

/** Body of `POST /api/stage/processes/:name`. After `kill` and `stop`, a process stays down until `start`. */
export const stageRequestSchema = z.discriminatedUnion('action', [
  z.object({ action: z.enum(['kill', 'kill-and-return', 'pause', 'resume', 'start', 'stop']) }),
  z.object({
    /** Overwrites the offset indexes of a partition with zeros. The broker must be down. */
    action: z.literal('zero-indexes'),
    /** Name of the partition's folder, such as `reservation-events-3`. */
    partition: z.string().regex(/^[\w.-]{1,249}-\d+$/),
  }),
]);

export type StageRequest = z.infer<typeof stageRequestSchema>;

/** Response to a `StageRequest`. Starts and stops continue in the background. */
export interface StageAction {
  readonly at: number;
  readonly name: string;
  readonly action: StageRequest['action'];
  /** The equivalent shell command. Null for `start`, because the demo has to be the parent of the process. */
  readonly command: string | null;
}
