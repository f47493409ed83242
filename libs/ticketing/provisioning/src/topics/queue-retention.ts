/** The retention of `waiting-room`. It limits how long the operator's settings last while no booking API runs. */
import { waitingRoom } from '@seatlog/booking';
import type { Admin } from '@seatlog/kafka-client';
import { errorMessage } from '@seatlog/runtime';

const DAY_MS = 24 * 3_600_000;
/** The booking API deletes the records of closed queues much sooner. */
export const QUEUE_RETENTION_MS = String(365 * DAY_MS);

/** Releases up to 0.8.0 create the topic with a retention of one day. Any other value is the operator's, and stays. */
export async function upgradeQueueRetention(admin: Admin, warn: (message: string) => void): Promise<void> {
  const resource = { type: 'topic', name: waitingRoom.name } as const;
  try {
    const [description] = await admin.describeConfigs([{ ...resource, names: ['retention.ms'] }]);
    if (description?.entries[0]?.value !== String(DAY_MS)) return;
    await admin.alterConfigs([{ resource, set: { 'retention.ms': QUEUE_RETENTION_MS } }]);
  } catch (error) {
    warn(
      `The retention of ${waitingRoom.name} could not be checked or raised (${errorMessage(error)}). Set retention.ms=${QUEUE_RETENTION_MS}, because a setting that is older than the retention is lost when an API restarts.`,
    );
  }
}
