/** Sorts the errors of a driver into kinds, so that each kind is counted with its own text. Pure. */
import { explain, type Failed, reasonOf } from '../outcomes/failures.ts';

const DRIVER_ERROR = 'DRIVER_ERROR';
const MAX_KINDS = 20;

/** Hides ids, seats and times. A number of three to five digits stays, because it is usually a status or a code. */
function masked(text: string, seat: number | undefined): string {
  const differs = (word: string): boolean => /\d/.test(word) && (!/^\d{3,5}$/.test(word) || Number(word) === seat);
  return text.replaceAll(/\w+(?:[.:-]\w+)*/g, (word) => (differs(word) ? '…' : word));
}

export class DriverErrors {
  /** By the masked text. */
  readonly #reasons = new Map<string, string>();

  /** `code` is that of a failed connection. */
  failureOf(problem: string, code?: string, seat?: number): Failed {
    const failed = { type: 'failed', problem, hasResponse: code === undefined } as const;
    const reason = (code && reasonOf({ status: null, body: {}, reason: problem, code })) || DRIVER_ERROR;
    if (reason !== DRIVER_ERROR && reason !== 'NO_RESPONSE')
      return { ...failed, cause: { reason, explanation: explain(reason, undefined, 'the service') } };
    const explanation = masked(problem, seat);
    if (!this.#reasons.has(explanation) && this.#reasons.size >= MAX_KINDS) {
      const others = `the driver threw an error that is none of its first ${MAX_KINDS} kinds`;
      return { ...failed, cause: { reason: 'OTHER_DRIVER_ERRORS', explanation: others } };
    }
    const number = 1 + [...this.#reasons.values()].filter((one) => one.startsWith(reason)).length;
    const numbered = this.#reasons.getOrInsert(explanation, number === 1 ? reason : `${reason}_${number}`);
    return { ...failed, cause: { reason: numbered, explanation } };
  }
}
