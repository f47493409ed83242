import pg from 'pg';
import { KEEP_ALIVE } from '../connection/database.ts';
import { FailoverWatch } from '../connection/failover-watch.ts';
import { FIRST_MESSAGE, OUTBOX_CHANNEL } from './outbox-channel.ts';

export interface OutboxListener {
  close(): Promise<void>;
}

export interface OutboxListenerOptions {
  readonly url: string;
  readonly onNotification: (isUrgent: boolean) => void;
  readonly onError?: (error: Error) => void;
}

const RECONNECT_DELAY_MS = 1000;
const CONNECT_TIMEOUT_MS = 5000;

/**
 * Calls `onNotification` when a commit has added messages to the outbox. Notifications can be late, duplicated or lost, for
 * example during a reconnect, so the relay must poll as well. Returns immediately, and connects and reconnects in the
 * background, with a connection outside the pool.
 */
export function listenForOutbox(options: OutboxListenerOptions): OutboxListener {
  const { url, onNotification, onError = () => {} } = options;
  const failover = new FailoverWatch(url);
  let isClosed = false;
  let client: pg.Client | null = null;
  let timer: NodeJS.Timeout | undefined;

  const scheduleReconnect = (): void => {
    client = null;
    if (!isClosed) timer = setTimeout(() => void connect(), RECONNECT_DELAY_MS);
  };

  const connect = async (): Promise<void> => {
    const attempt = new pg.Client({
      connectionString: url,
      application_name: 'seatlog-outbox-listener',
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      query_timeout: CONNECT_TIMEOUT_MS,
      ...KEEP_ALIVE,
    });
    client = attempt;
    attempt.on('notification', ({ payload }) => onNotification(payload !== FIRST_MESSAGE));
    attempt.on('error', onError);
    // Emitted whenever the connection ends, for any reason.
    attempt.once('end', scheduleReconnect);
    try {
      await attempt.connect();
      await failover.add(attempt);
      await attempt.query(`LISTEN ${OUTBOX_CHANNEL}`);
      // Messages may have been committed while the connection was down.
      onNotification(true);
    } catch (error) {
      onError(error instanceof Error ? error : new Error(String(error)));
      await attempt.end().catch(() => {});
    }
  };

  void connect();
  return {
    async close() {
      isClosed = true;
      clearTimeout(timer);
      await client?.end().catch(() => {});
    },
  };
}
