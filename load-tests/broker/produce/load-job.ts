import { type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import type { Settings } from '../../run/plan/settings.ts';
import { createQuietClient } from '../../faults/quiet-client.ts';

/** Determines how long a producer waits for a paused leader. */
export const FAULT_REQUEST_TIMEOUT_MS = 5000;

/** What the processes of the producers and the consumers know about an attempt. */
export interface LoadJob {
  readonly settings: Settings;
  readonly brokers: string;
  /** External brokers may need the credentials in the environment. */
  readonly isExternal: boolean;
  readonly topic: string;
  readonly attemptId: number;
  readonly seed: number;
}

export const producerIds = ({ producers }: Settings): readonly string[] =>
  Array.from({ length: producers }, (_, index) => `lab-producer-${index}`);

export const groupIds = ({ topic, settings }: LoadJob): readonly string[] =>
  Array.from({ length: settings.groups }, (_, index) => `${topic}-group-${index}`);

export const rackOf = (nodeId: number): string => `rack-${nodeId}`;

export function clientFor({ brokers, isExternal, settings }: LoadJob, clientId: string): KafkaClient {
  return createQuietClient({
    brokers,
    clientId,
    ...(isExternal ? securityFromEnvironment() : {}),
    allowAutoTopicCreation: false,
    ...(settings.fault === 'none' ? {} : { requestTimeoutMs: FAULT_REQUEST_TIMEOUT_MS, connectTimeoutMs: 2000 }),
    // No error makes clients notice new partitions.
    ...(settings.fault.includes('add-partitions') ? { metadataMaxAgeMs: 1000 } : {}),
  });
}

/** Returns the port of each partition's leader. */
export async function leaderPorts(client: KafkaClient, topic: string): Promise<readonly number[]> {
  const [description] = await client.admin().describeTopics([topic]);
  const { brokers } = await client.admin().describeCluster();
  return (description?.partitions ?? []).map(({ partition, leader }) => {
    const broker = brokers.find(({ id }) => id === leader);
    if (broker === undefined) throw new Error(`${topic}-${partition} has no leader`);
    return broker.port;
  });
}
