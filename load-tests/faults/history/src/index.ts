/**
 * @seatlog/history: records what the producers and consumers of a log did and observed, and checks it for anomalies.
 *   No I/O.
 *
 *     const recorder = new HistoryRecorder();
 *     const sending = recorder.begin('producer-1', [{ type: 'send', partition: 'seats-0', value: 1, offset: null }]);
 *     sending.succeeded([0]);
 *     recorder.polled('reader', 'seats-0', [[0, 1]]);
 *     checkHistory(recorder.history); // []
 *
 * The checks are those of Jepsen's Kafka tests: lost write, unseen, duplicate, inconsistent offsets, aborted read,
 * non-monotonic poll and send, poll skip, torn transaction, and the transaction cycles G0 and G1c.
 */
export type { Anomaly } from './history.ts';
export { checkHistory } from './check-history.ts';
export type { Action, OperationOutcome, PolledRecord } from './history.ts';
export { HistoryRecorder } from './history-recorder.ts';
