/** Creating and changing events in the console. All routes need the operator secret. */
import type { SeatingPlan } from './halls.ts';

export interface UploadedFile {
  readonly name: string;
  readonly base64: string;
}

/** Body of `POST /api/events/preview` and `POST /api/events`, and response of `GET /api/events/:eventId/files`. */
export interface EventUpload {
  /** An event file and the files that it names. For a plan alone, the preview proposes an event file. */
  readonly files: readonly UploadedFile[];
  /** Replaces the text of the event file. */
  readonly text?: string | undefined;
  /** The organiser's own. A comment in the proposed event file offers it. */
  readonly timeZone?: string | undefined;
  /** Of the stored event that the files are based on, or 0 for a new event. A change of any other revision is refused. */
  readonly revision?: number | undefined;
  /** The plan that the event file has named before. The file is adapted to the new one. */
  readonly formerPlan?: UploadedFile | undefined;
}

export interface StoredEvent {
  readonly revision: number;
  /** One line per setting and category. */
  readonly summary: readonly string[];
}

export interface UploadProblem {
  readonly file: string;
  /** From 1. Null if the problem concerns the whole file. */
  readonly line: number | null;
  readonly message: string;
}

/** A new start or venue of an event with orders. Each order counts as one buyer. */
export interface EventMove {
  readonly hasNewDate: boolean;
  readonly hasNewVenue: boolean;
  /** The confirmed ones. Those that are still in the log are not counted, but get a mail too. */
  readonly orders: number;
  /** Those of them that have an e-mail address. */
  readonly notified: number;
  /** Set if the event is over after the change. That sends no mail. */
  readonly endsEvent?: true;
}

/** Response of `POST /api/events`, which fails with `INVALID_EVENT` or `EVENT_REFUSED` and then changes nothing. */
export interface EventOutcome {
  readonly eventId: string;
  /** If one event is refused, no event is stored. */
  readonly outcome: 'created' | 'changed' | 'unchanged' | 'refused';
  /** Seats for sale. */
  readonly seats: number;
  /** One line per change, or the description of a new event. */
  readonly changes: readonly string[];
  readonly refusals: readonly string[];
  readonly notes: readonly string[];
  /** Set if the event has orders, and gets a new start or venue, or is ended by the change. */
  readonly move?: EventMove;
  /** Set if the event is refused because the one with this id sells the same performance. */
  readonly twinId?: string;
}

/** Response of `POST /api/events/preview`. */
export interface EventPreview {
  readonly eventFile: {
    readonly name: string;
    readonly text: string;
    readonly isProposed: boolean;
    /** Set if the text has been adapted, so that `formerPlan` is not needed any more. */
    readonly isAdapted?: true;
  };
  readonly problems: readonly UploadProblem[];
  readonly warnings: readonly UploadProblem[];
  /** Null if there are problems. */
  readonly dryRun: EventOutcome | null;
  /** The event that the dry run is about. Null if the shop does not have it. */
  readonly stored: StoredEvent | null;
  readonly plan: SeatingPlan | null;
}
