/**
 * Tells `close()` whether a handler of `run()` has called it. Such a call cannot wait for the batch in progress, because
 * the batch waits for the handler.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface HandlerContext {
  readonly consumer: object;
  /** False after the batch. Timers and promises of a handler keep its context. */
  isActive: boolean;
  /** A handler has called `close()`, so the handler gets no further records. */
  isClosed: boolean;
}

export const handlerContext: AsyncLocalStorage<HandlerContext> = new AsyncLocalStorage();

/** Returns the context if the caller is a running handler of this consumer. */
export function activeHandlerOf(consumer: object): HandlerContext | null {
  const context = handlerContext.getStore();
  return context?.consumer === consumer && context.isActive ? context : null;
}
