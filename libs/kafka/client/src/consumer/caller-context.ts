/**
 * Tells `close()` whether its caller is code that the consumer or producer waits for: a handler, the body of a loop, a
 * rebalance callback, or the function of a transaction. Such a call cannot wait for them in turn.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface CallerContext {
  readonly owner: object;
  /** False after the batch or callback. Its timers and promises keep the context. */
  isActive: boolean;
  /** The enclosing contexts, for example the handler around a transaction. */
  outer: readonly CallerContext[];
}

const storage = new AsyncLocalStorage<CallerContext>();

export function newCallerContext(owner: object): CallerContext {
  return { owner, isActive: true, outer: [] };
}

/** Whether the consumer or producer waits for the caller. */
export function isCalledBy(owner: object): boolean {
  return activeContexts().some((context) => context.owner === owner);
}

export async function runAsCallback<Result>(owner: object, callback: () => Result | Promise<Result>): Promise<Result> {
  const context = { owner, isActive: true, outer: activeContexts() };
  try {
    return await storage.run(context, callback);
  } finally {
    context.isActive = false;
  }
}

/**
 * An iterator result that puts its reader into the context. `for await` reads `value` right before it runs its
 * body, and this is the only moment at which an iterator runs in the asynchronous context of the body alone.
 */
export class ResultInContext<Item> implements IteratorYieldResult<Item> {
  readonly done = false;
  readonly #context: CallerContext;
  readonly #item: Item;

  constructor(context: CallerContext, item: Item) {
    this.#context = context;
    this.#item = item;
  }

  get value(): Item {
    const context = this.#context;
    context.outer = activeContexts().filter((outer) => outer !== context);
    storage.enterWith(context);
    return this.#item;
  }
}

function activeContexts(): readonly CallerContext[] {
  const context = storage.getStore();
  return context === undefined ? [] : [context, ...context.outer].filter(({ isActive }) => isActive);
}
