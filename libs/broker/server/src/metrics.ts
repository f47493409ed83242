/**
 * Counters of the broker, incremented where the events happen and read by `/metrics`. They are plain numbers, so that
 * an increment needs no allocation and no lookup.
 */
export interface BrokerMetrics {
  messagesIn: number;
  bytesIn: number;
  bytesOut: number;
  zeroCopyBytesOut: number;
  produceRequests: number;
  failedProduceRequests: number;
  fetchRequests: number;
  failedFetchRequests: number;
  failedAuthentications: number;
  deniedOperations: number;
  uncleanLeaderElections: number;
  isrShrinks: number;
  isrExpands: number;
  failedIsrUpdates: number;
  readonly requestsByApi: Map<number, RequestCounter>;
}

export interface RequestCounter {
  count: number;
}

export function createMetrics(): BrokerMetrics {
  return {
    messagesIn: 0,
    bytesIn: 0,
    bytesOut: 0,
    zeroCopyBytesOut: 0,
    produceRequests: 0,
    failedProduceRequests: 0,
    fetchRequests: 0,
    failedFetchRequests: 0,
    failedAuthentications: 0,
    deniedOperations: 0,
    uncleanLeaderElections: 0,
    isrShrinks: 0,
    isrExpands: 0,
    failedIsrUpdates: 0,
    requestsByApi: new Map(),
  };
}
