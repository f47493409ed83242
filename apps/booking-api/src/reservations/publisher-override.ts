import type { ReservationPublisher } from '../checkout/reservation-publisher.ts';
import type { Configuration } from '../configuration.ts';

/** An optional injection token. If a global module provides it, the checkout uses it instead of its own publisher. */
export abstract class PublisherOverride {
  abstract readonly publish: ReservationPublisher['publish'];
  /** For the metrics. `partitions` is the number of partitions that get orders, or null for all. */
  abstract readonly settings: { readonly acks: Configuration['PRODUCER_ACKS']; readonly partitions: number | null };
}
