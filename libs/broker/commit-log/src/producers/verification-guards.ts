import type { ProducerSequence } from '../partition-log.ts';

export interface Verification {
  readonly guard: number;
  readonly producerEpoch: number;
  /** Lowest sequence that has waited in this epoch. A later batch must not be appended before it (X14). */
  readonly lowestSequence: number;
  readonly startedAt: number;
}

/**
 * Producers whose first batch of a transaction waits for the coordinator's confirmation (X12, KIP-890). The
 * confirmation is void if a marker arrives in the meantime. Guards are never reused, because the next transaction may
 * begin to wait before the old confirmation arrives.
 */
export class VerificationGuards {
  readonly #byProducer = new Map<number, Verification>();
  #lastGuard = 0;

  get(producerId: number): Verification | undefined {
    return this.#byProducer.get(producerId);
  }

  issue({ producerId, producerEpoch, firstSequence }: ProducerSequence, now: number): number {
    const earlier = this.#byProducer.get(producerId);
    if (earlier !== undefined && producerEpoch < earlier.producerEpoch) return earlier.guard;
    const guard = earlier?.guard ?? ++this.#lastGuard;
    const lowestSequence =
      earlier?.producerEpoch === producerEpoch ? Math.min(earlier.lowestSequence, firstSequence) : firstSequence;
    this.#byProducer.set(producerId, { guard, producerEpoch, lowestSequence, startedAt: now });
    return guard;
  }

  invalidate(producerId: number): void {
    this.#byProducer.delete(producerId);
  }

  removeStartedBefore(time: number): void {
    for (const [producerId, { startedAt }] of this.#byProducer) if (startedAt < time) this.invalidate(producerId);
  }
}
