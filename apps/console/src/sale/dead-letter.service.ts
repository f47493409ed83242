import { ConflictException, Inject, Injectable, NotFoundException } from '@nestjs/common';
import { DeadLetterRepository, type DeadLetter, isTransientDatabaseError } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { ForeignRecordsPlan, ParkedRecord, ResolvedKey, Sale } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';

const MAX_RECORDS_PER_KEY = 10;
const MAX_VALUE_BYTES = 1024;

@Injectable()
export class DeadLetterService {
  constructor(
    private readonly deadLetters: DeadLetterRepository,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async firstKeys(maxKeys: number): Promise<Pick<Sale, 'parked' | 'parkedCount'>> {
    const { keys, keyCount } = await this.deadLetters.summarizeDeadLetters({ maxKeys, maxPerKey: MAX_RECORDS_PER_KEY });
    const parked = keys.map(({ key, count, letters }) => ({ key, count, records: letters.map(toParkedRecord) }));
    return { parked, parkedCount: keyCount };
  }

  planForeign(): Promise<ForeignRecordsPlan> {
    return this.deadLetters.planForeignRecords();
  }

  async discardForeign(lastId: number, reason: string): Promise<{ readonly count: number }> {
    const count = await this.deadLetters.discardForeignRecords({ lastId, now: Date.now() });
    this.logger.warn({ count, reason }, 'foreign records discarded');
    return { count };
  }

  /** The reason is written to the log. */
  async resolve(key: string, action: 'replay' | 'discard', reason?: string): Promise<ResolvedKey> {
    const options = { action, now: Date.now(), keyType: this.configuration.PARTITION_KEY };
    const { count, decisions, undecodable } = await this.deadLetters
      .resolveDeadLetters(key, options)
      .catch((cause: unknown) => {
        if (isTransientDatabaseError(cause)) throw cause;
        throw new ConflictException(`The records are still parked: ${errorMessage(cause)}.`, { cause });
      });
    if (count === 0) throw new NotFoundException(`The key ${key} is not parked.`);
    this.logger.warn({ key, action, reason, decisions }, 'dead letters resolved');
    return { count, decisions: decisions.map(({ type }) => type), undecodable: undecodable.length };
  }
}

function toParkedRecord(letter: DeadLetter): ParkedRecord {
  const { topic, partition, offset, code, message, attempts, type, event, value } = letter;
  const text = value?.toString('utf8', 0, MAX_VALUE_BYTES) ?? '';
  return { topic, partition, offset, code, message, attempts, type, eventType: event?.type ?? null, value: text };
}
