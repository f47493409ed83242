import { Inject, Injectable } from '@nestjs/common';
import { partitionKey, type ReservationEvent, reservationEvents } from '@seatlog/booking';
import { KafkaClientError, type ProducerRecord } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { errorMessage, systemTimers } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { traceSend } from '@seatlog/service/tracing';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { type CheckoutSettings, ProcessLoad } from './ports.ts';
import { PublishGroups } from './publish-groups.ts';

export interface WrittenRecord {
  readonly partition: number;
  readonly offset: number;
}

/** Outcome of all records of one `publish` call. */
export type PublishOutcome =
  /** All records are in the log, acknowledged as `acks` requires. */
  | { readonly type: 'written'; readonly records: readonly WrittenRecord[] }
  /** No record is in the log, and none will be. */
  | { readonly type: 'not-written'; readonly code: string }
  /** Some records may be in the log. */
  | { readonly type: 'unknown'; readonly code: string };

export interface PublishOptions {
  /** False for orders that are a group already. */
  readonly lingers?: boolean;
}

export interface ReservationProducer {
  send(record: ProducerRecord<typeof reservationEvents>): Promise<WrittenRecord>;
}

@Injectable()
export class ReservationPublisher {
  readonly #groups: PublishGroups;

  constructor(
    @InjectKafkaProducer() private readonly producer: ReservationProducer,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<CheckoutSettings, 'PARTITION_KEY' | 'PUBLISH_LINGER_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
    @Inject(ProcessLoad) private readonly load: Pick<ProcessLoad, 'isUnderPressure'> = new ProcessLoad(),
  ) {
    this.#groups = new PublishGroups(configuration.PUBLISH_LINGER_MS ?? 0, systemTimers);
  }

  /** Never rejects, and resolves within the linger and the producer's delivery timeout. */
  publish(events: readonly ReservationEvent[], { lingers = true }: PublishOptions = {}): Promise<PublishOutcome> {
    if (!lingers) return this.#publish(events);
    return this.#groups.join(performance.now(), () => this.#publish(events), this.load.isUnderPressure);
  }

  async #publish(events: readonly ReservationEvent[]): Promise<PublishOutcome> {
    // Sends each record separately: the seats of an order go to several partitions, and single sends share batches
    // with those of other orders. All sends start before the first one is awaited, and none of them rejects.
    const sends = events.map((event) => this.#send(event));
    const records: WrittenRecord[] = [];
    const failures: unknown[] = [];
    for (const send of sends) {
      const result = await send;
      if ('offset' in result) records.push(result);
      else failures.push(result.failure);
    }
    if (failures.length === 0) return { type: 'written', records };
    const [error] = failures;
    const code = error instanceof KafkaClientError ? error.code : 'UNEXPECTED';
    const wroteNothing = records.length === 0 && failures.every(isNotWritten);
    const type = wroteNothing ? 'not-written' : 'unknown';
    const cause = errorMessage(error);
    const fields = { code, cause, type, orderId: events[0]?.orderId, failed: failures.length };
    this.logger.warn(fields, 'publishing failed');
    return { type, code };
  }

  async #send(event: ReservationEvent): Promise<WrittenRecord | { readonly failure: unknown }> {
    try {
      const record = {
        topic: reservationEvents,
        key: partitionKey(this.configuration.PARTITION_KEY, event),
        value: event,
        timestamp: event.occurredAt,
      };
      return await traceSend(reservationEvents.name, (headers) =>
        this.producer.send(headers === undefined ? record : { ...record, headers }),
      );
    } catch (failure) {
      return { failure };
    }
  }
}

function isNotWritten(error: unknown): boolean {
  return error instanceof KafkaClientError && error.outcome === 'not-written';
}
