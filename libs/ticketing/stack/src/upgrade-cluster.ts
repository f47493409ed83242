import { setTimeout as sleep } from 'node:timers/promises';
import { createClient, KafkaClientError, type SecurityOptions } from '@seatlog/kafka-client';

const MAX_ATTEMPTS = 5;
const RETRY_MS = 1000;

/**
 * Enables the features that a cluster lacks because an older release created it, and reports each one. Use it only for
 * a cluster that this process has started, because older releases cannot join it afterwards.
 */
export async function upgradeOwnCluster(
  brokers: string,
  report: (line: string) => void,
  security: SecurityOptions = {},
): Promise<void> {
  await using client = createClient({ brokers, ...security });
  for (let attempt = 1; ; attempt++) {
    try {
      for (const { name, level } of await client.admin().upgradeFeatures()) report(`Upgraded ${name} to ${level}.`);
      return;
    } catch (error) {
      // A controller that has just started can miss the request for its features.
      const isRefused = error instanceof KafkaClientError && error.code === 'INVALID_UPDATE_VERSION';
      if (!isRefused || attempt === MAX_ATTEMPTS) throw error;
      await sleep(RETRY_MS);
    }
  }
}
