import type { BookingDatabase } from '@seatlog/booking-database';
import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { findLostDatabase } from '@seatlog/provisioning';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';

/** Only warns, because a shop that is rebuilt from its log can sell, and its tickets stay valid. */
export async function reportLostDatabase(database: BookingDatabase, brokers: string, logger: Logger): Promise<void> {
  await using client = createClient({ brokers, ...securityFromEnvironment(), allowAutoTopicCreation: false });
  try {
    const lost = await findLostDatabase(database, () => client.admin());
    if (lost !== null) logger.warn(`${lost.problem}; ${lost.remedy}`);
  } catch (error) {
    logger.warn({ reason: errorMessage(error) }, 'cannot compare the database with the log; run `seatlog doctor`');
  }
}
