import type { BrokerConfigValues } from '../config/definitions.ts';
import type { ServerLimits } from './socket-server.ts';

/** `maxConnectionsByFiles` returns the number of connections that the limit of open files allows at the moment. */
export function serverLimits(values: BrokerConfigValues, maxConnectionsByFiles: () => number): ServerLimits {
  return {
    maxFrameBytes: values['socket.request.max.bytes'],
    maxIdleMs: values['connections.max.idle.ms'],
    frameTimeoutMs: values['seatlog.frame.timeout.ms'],
    maxWaitingRequests: values['queued.max.requests'],
    maxRequestBytes: values['seatlog.connection.receive.buffer.bytes'],
    maxUnsentBytes: values['seatlog.connection.send.buffer.bytes'],
    maxConnections: values['max.connections'],
    maxConnectionsByFiles,
    maxConnectionsPerHost: values['max.connections.per.ip'],
    backlog: values['socket.listen.backlog.size'],
  };
}
