import { type TraceContext, traceStored } from '@seatlog/service/tracing';
import type { Provider } from './settle-payment.ts';

/** Beyond this, the oldest trace ends without the calls of its payment. */
const MAX_TRACES = 20_000;

/**
 * Continues the trace of an order in the calls to the provider, which happen after its record has been processed. The
 * traces are only in memory, so a payment that another process settles gets no spans.
 */
export class PaymentTraces {
  readonly #byOrder = new Map<string, TraceContext>();

  note(orderId: string, context: TraceContext): void {
    this.#byOrder.set(orderId, context);
    const [oldest = ''] = this.#byOrder.keys();
    if (this.#byOrder.size > MAX_TRACES) this.#byOrder.delete(oldest);
  }

  of(orderId: string): TraceContext | undefined {
    return this.#byOrder.get(orderId);
  }

  /** Keeps a later trace of the order, such as that of a cancellation during the capture. */
  end(orderId: string, context: TraceContext | undefined): void {
    if (this.of(orderId) === context) this.#byOrder.delete(orderId);
  }
}

/** Returns a provider that records each call as a span, if the order is traced. */
export function tracedProvider(provider: Provider, orderId: string, context: TraceContext | undefined): Provider {
  if (context === undefined) return provider;
  const traced = <T>(name: string, call: () => Promise<T>): Promise<T> =>
    traceStored(context, { name, attributes: { 'seatlog.order.id': orderId } }, call);
  return {
    capture: (request) => traced('capture payment', () => provider.capture(request)),
    cancel: (request) => traced('cancel payment', () => provider.cancel(request)),
    refund: (request) => traced('refund payment', () => provider.refund(request)),
    refundsOf: (reference) => traced('list refunds', () => provider.refundsOf(reference)),
    find: (lookup) => traced('find payment', () => provider.find(lookup)),
  };
}
