/** Names of earlier releases. They forward to their replacements, and are never removed. */
import type { ApiName, HookedRequest, HookResult } from './request-hooks.ts';
import type { TestCluster } from './types.ts';

/** @deprecated Use `HookedRequest`. */
export type PassedRequest<Name extends ApiName> = HookedRequest<Name>;
/** @deprecated Use `HookResult`. */
export type RequestAnswer = HookResult;

export interface DeprecatedClusterMethods {
  /** @deprecated Use `waitFor`, with `timeoutMs` for `withinMs`. */
  until<T>(promise: Promise<T>, options?: { readonly withinMs?: number }): Promise<T>;
}

export abstract class ClusterAliases implements DeprecatedClusterMethods {
  until<T>(this: TestCluster, promise: Promise<T>, { withinMs }: { readonly withinMs?: number } = {}): Promise<T> {
    return this.waitFor(promise, withinMs === undefined ? {} : { timeoutMs: withinMs });
  }
}
