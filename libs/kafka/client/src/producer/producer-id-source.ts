/**
 * Source of the producer id for idempotent batches. It requests an id on first use, and a new one when the epochs of
 * the current id are exhausted. Transient errors are retried; other errors are reported once per request.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { retryPauseMs } from '../backoff.ts';
import { brokerError } from '../broker-error.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { publishRetry } from '../diagnostics.ts';
import { asClientError, KafkaClientError } from '../errors.ts';
import type { Cancel } from '../ports.ts';
import type { ProducerIdAndEpoch } from './partition-queue.ts';

/**
 * Time limit per broker in milliseconds. After it another broker is tried, which is safe because producer ids can be
 * left unused.
 */
const ATTEMPT_TIMEOUT_MS = 5000;

export class ProducerIdSource {
  readonly #cluster: Cluster;
  readonly #onChange: (permanentFailure: KafkaClientError | null) => void;
  #current: ProducerIdAndEpoch | null = null;
  #isRequesting = false;
  #isClosed = false;
  #failures = 0;
  #cancelBackoff: Cancel | null = null;

  /** `onChange` is called with null when there is a new id, or with the error if none can be obtained. */
  constructor(cluster: Cluster, onChange: (permanentFailure: KafkaClientError | null) => void) {
    this.#cluster = cluster;
    this.#onChange = onChange;
  }

  get current(): ProducerIdAndEpoch | null {
    return this.#current;
  }

  /** Requests a new id. */
  request(): void {
    if (this.#isRequesting || this.#isClosed) return;
    this.#isRequesting = true;
    void this.#requestId();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelBackoff?.();
  }

  async #requestId(): Promise<void> {
    try {
      const connection = await this.#cluster.anyConnection();
      const response = await connection.request(
        apis.initProducerId,
        { transactionalId: null, transactionTimeoutMs: 0x7fffffff },
        { timeoutMs: ATTEMPT_TIMEOUT_MS },
      );
      if (response.errorCode !== ErrorCode.NONE) {
        throw brokerError(response.errorCode, {
          summary: 'cannot obtain a producer id',
          outcome: 'not-written',
        });
      }
      this.#failures = 0;
      this.#isRequesting = false;
      this.#current = { producerId: response.producerId, producerEpoch: response.producerEpoch };
      if (!this.#isClosed) this.#onChange(null);
    } catch (cause) {
      this.#handleFailure(cause);
    }
  }

  #handleFailure(cause: unknown): void {
    if (this.#isClosed) return;
    const error = asClientError(cause);
    this.#failures += 1;
    const { clientId, retryBackoff, ports } = this.#cluster.settings;
    publishRetry(clientId, 'init-producer-id', error.code, this.#failures);
    if (!error.retriable) {
      this.#isRequesting = false;
      this.#onChange(permanentFailure(error));
      return;
    }
    const pause = retryPauseMs(retryBackoff, this.#failures, ports.random.fraction());
    this.#cancelBackoff = ports.timers.schedule(pause, () => void this.#requestId());
  }
}

function permanentFailure(cause: KafkaClientError): KafkaClientError {
  const isUnsupported = cause.code === 'API_NOT_SUPPORTED';
  return new KafkaClientError(cause.code, cause.message, {
    retriable: false,
    hint: isUnsupported ? 'the broker does not support idempotence: set enableIdempotence to false' : cause.hint,
    outcome: 'not-written',
    cause,
  });
}
