/**
 * Fetch 12-17 on a controller listener: serves only the metadata log, to voters and brokers. A fetch that waits for
 * new records is completed by the quorum replica.
 */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

/** Upper bound for maxWaitMs, because a delayed request is kept until then even if its client has disconnected. */
const MAX_WAIT_MS = 10_000;

export const fetchMetadata = defineControllerHandler(apis.fetch, ({ quorum }) => (request, _context, respond) => {
  const maxWaitMs = Math.min(request.maxWaitMs, MAX_WAIT_MS);
  quorum.request('fetch', { ...request, maxWaitMs }, respond);
});
