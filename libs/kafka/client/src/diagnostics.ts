/**
 * Events on `node:diagnostics_channel`, in channels named `seatlog:kafka:...`. Messages are built only for channels
 * with subscribers. Subscribers must not throw.
 */
import { channel } from 'node:diagnostics_channel';
import type { TopicPartition } from './consumer/types.ts';
import type { KafkaClientError } from './errors.ts';

export interface RequestMessage {
  readonly clientId: string;
  readonly api: string;
  readonly version: number;
  readonly host: string;
  readonly port: number;
  readonly durationMs: number;
  readonly requestBytes: number;
  readonly error: KafkaClientError | null;
}

export interface ConnectionMessage {
  readonly clientId: string;
  readonly host: string;
  readonly port: number;
  readonly state: 'ready' | 'closed';
  readonly error: KafkaClientError | null;
}

export interface RetryMessage {
  readonly clientId: string;
  /** Retried operation, such as `produce`, `metadata`, `fetch` or `group`. */
  readonly operation: string;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly code: string;
  readonly attempt: number;
}

export interface RebalanceMessage {
  readonly clientId: string;
  readonly groupId: string;
  readonly memberId: string;
  readonly generation: number;
  readonly event: 'revoked' | 'assigned' | 'lost' | 'joining';
  readonly partitions: readonly TopicPartition[];
}

/** A channel of Node.js, with the type of its messages. */
interface Channel<Message> {
  readonly hasSubscribers: boolean;
  publish(message: Message): void;
}

export const requestChannel: Channel<RequestMessage> = channel('seatlog:kafka:request');
export const connectionChannel: Channel<ConnectionMessage> = channel('seatlog:kafka:connection');
const retryChannel: Channel<RetryMessage> = channel('seatlog:kafka:retry');
export const rebalanceChannel: Channel<RebalanceMessage> = channel('seatlog:kafka:rebalance');

/** `place` is the partition that the operation concerns. */
export function publishRetry(
  clientId: string,
  operation: string,
  code: string,
  attempt: number,
  place: TopicPartition | null = null,
): void {
  const { topic, partition } = place ?? { topic: null, partition: null };
  retryChannel.publish({ clientId, operation, topic, partition, code, attempt });
}
