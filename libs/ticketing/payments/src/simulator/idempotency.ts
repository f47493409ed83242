import { hash } from 'node:crypto';
import { StripeApiError } from './objects.ts';
import type { Store } from './store.ts';

export interface ApiResponse {
  readonly status: number;
  /** JSON. */
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

interface StoredResponse extends Pick<ApiResponse, 'status' | 'body'> {
  readonly key: string;
  readonly createdAt: number;
  /** Hash of the path and the parameters. The files of release 0.16.0 and earlier have them unsorted. */
  readonly request: string;
}

const MAX_KEY_LENGTH = 255;
const MAX_ROWS_PER_SWEEP = 1000;

export function responseOf(action: () => object): ApiResponse {
  try {
    return { status: 200, body: JSON.stringify(action()) };
  } catch (error) {
    if (!(error instanceof StripeApiError)) throw error;
    return { status: error.status, body: JSON.stringify(error.body) };
  }
}

export function errorResponse(status: number, message: string, fields?: object): ApiResponse {
  return { status, body: JSON.stringify(new StripeApiError(status, message, fields).body) };
}

export function storedResponse(store: Store, key: string, lifetimeMs: number): StoredResponse | undefined {
  const sql = 'SELECT * FROM responses WHERE key = ? AND createdAt > ?';
  return store.all<StoredResponse>(sql, key, Date.now() - lifetimeMs)[0];
}

/** Executes an action once per key, and replays its response, also an error. */
export function executeOnce(
  store: Store,
  call: { readonly key: string; readonly url: string; readonly body: string; readonly lifetimeMs: number },
  action: () => object,
): ApiResponse {
  const { key, url, body, lifetimeMs } = call;
  if (key.length > MAX_KEY_LENGTH)
    return errorResponse(400, `An idempotency key has at most ${MAX_KEY_LENGTH} characters.`);
  const hashOf = (form: string): string => hash('sha256', `${url} ${form}`, 'base64');
  // Go's SDK sends the entries of a map in a random order.
  const request = hashOf(body.split('&').sort().join('&'));
  const stored = storedResponse(store, key, lifetimeMs);
  if (stored && [request, hashOf(body)].includes(stored.request))
    return { ...stored, headers: { 'idempotent-replayed': 'true' } };
  if (stored !== undefined) {
    return errorResponse(400, 'The idempotency key was used with other parameters.', { type: 'idempotency_error' });
  }
  const response = responseOf(action);
  store.insert<StoredResponse>('responses', { key, createdAt: Date.now(), request, ...response });
  return response;
}

/** Reads only the oldest rows, so that it needs no index. */
export function forgetOldKeys(store: Store, lifetimeMs: number): void {
  const limit = Date.now() - lifetimeMs;
  const [oldest] = store.all<{ rowid: number; createdAt: number }>(
    'SELECT rowid, createdAt FROM responses ORDER BY rowid LIMIT 1',
  );
  if (oldest === undefined || oldest.createdAt > limit) return;
  store.run('DELETE FROM responses WHERE rowid < ? AND createdAt <= ?', oldest.rowid + MAX_ROWS_PER_SWEEP, limit);
}
