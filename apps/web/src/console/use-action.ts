import { useEffect, useState } from 'preact/hooks';
import { type Failure, sendRequest } from '../page/http.ts';

export interface Action {
  readonly isInFlight: boolean;
  readonly failure: Failure | null;
  /** Resolves with null after a failure, and if the same request is still in flight. */
  readonly post: <T>(url: string, body?: object) => Promise<T | null>;
}

/**
 * Sends the requests of a group of buttons. A double click sends one request. A click on another button is always sent,
 * because a busy console can need longer for a response than the user for the next click. A failure is shown until the
 * next request, or until the `situation` changes that may have caused it.
 */
export function useAction(situation?: unknown): Action {
  const [inFlight, setInFlight] = useState<readonly string[]>([]);
  const [failure, setFailure] = useState<Failure | null>(null);
  useEffect(() => setFailure(null), [situation]);
  const post = async <T>(url: string, body = {}) => {
    const request = JSON.stringify([url, body]);
    if (inFlight.includes(request)) return null;
    setInFlight((others) => [...others, request]);
    // Not after a success, which would hide the failure of another request.
    setFailure(null);
    const reply = await sendRequest<T>(url, { method: 'POST', body });
    setInFlight((all) => all.filter((other) => other !== request));
    if (!reply.ok) setFailure(mayBeDone(reply));
    return reply.ok ? reply.value : null;
  };
  return { isInFlight: inFlight.length > 0, failure, post };
}

export const mayBeDone = (failure: Failure): Failure =>
  withDoubt(failure, 'This may have been done.', 'Check that before you try again.');

/** A request without a response may have been processed, so its failure must not read as if nothing had happened. */
export function withDoubt(failure: Failure, doubt: string, hint: string): Failure {
  const detail = `${doubt} The console has not responded.`;
  return { ...failure, problem: failure.problem ?? { code: 'NO_RESPONSE', detail, hint } };
}
