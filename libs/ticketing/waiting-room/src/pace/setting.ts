/**
 * The operator's pace, limit and pause for one event, or for the whole shop (Q12). Pure.
 *
 * Old records are deleted, so the APIs repeat a setting in the log from time to time. A repetition can be written just
 * after a change that it does not know. It therefore only supplies the fields whose changes have been deleted.
 */
import type { AdmissionControl, QueueRecordOf } from '@seatlog/booking';

type Change = QueueRecordOf<'Controlled'>['control'];

const NO_SETTING = { isPaused: false, maxPace: null, pace: null };

export class Setting {
  control: AdmissionControl = NO_SETTING;
  #changed: Change = {};
  #repeated: Change = {};
  /** The records from this time on are enough to restore the setting. */
  #completeSince: number | null = null;

  get isSet(): boolean {
    return isSet(this.control);
  }

  change(change: Change, at: number): void {
    this.#changed = { ...this.#changed, ...change };
    this.control = withChange(this.control, change);
    this.#completeSince ??= at;
  }

  repeat(control: Change, at: number): void {
    const repeated = withChange(NO_SETTING, control);
    this.#repeated = repeated;
    this.control = withChange(repeated, this.#changed);
    if (JSON.stringify(repeated) === JSON.stringify(this.control)) this.#completeSince = at;
  }

  /** Whether a process could restore another setting than this one, if records from before this time were deleted. */
  needsRecordsBefore(time: number): boolean {
    return (this.#completeSince ?? Infinity) < time && (this.isSet || isSet(this.#repeated));
  }
}

export function isSet({ isPaused = false, maxPace, pace }: Change): boolean {
  return isPaused || (maxPace ?? pace ?? null) !== null;
}

function withChange(old: AdmissionControl, change: Change): AdmissionControl {
  const { isPaused = old.isPaused, maxPace = old.maxPace, pace = old.pace } = change;
  return { isPaused, maxPace, pace };
}
