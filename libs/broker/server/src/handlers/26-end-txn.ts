/**
 * EndTxn: commits or aborts a transaction. The response is sent when the decision is replicated, and the markers
 * follow. From version 5, it contains the producer id and epoch for the next transaction.
 */
import { apis } from '@seatlog/kafka-protocol';
import { EPOCH_BUMP_VERSION } from '@seatlog/transaction-coordinator';
import { errorForClient } from '../transactions/transaction-coordinator.ts';
import { defineHandler } from '../requests/handler.ts';

const PRODUCER_FENCED_FROM = 2;
const EPOCH_BUMP_FROM = 5;

export const endTxn = defineHandler(apis.endTxn, ({ transactions }) => (request, { apiVersion }, respond) => {
  const outcome = request.committed ? 'commit' : 'abort';
  const transactionVersion = apiVersion >= EPOCH_BUMP_FROM ? EPOCH_BUMP_VERSION : 0;
  transactions.handleRequest({ ...request, type: 'end-transaction', outcome, transactionVersion }, (response) =>
    respond({ ...response, errorCode: errorForClient(response.errorCode, apiVersion >= PRODUCER_FENCED_FROM) }),
  );
});
