import type { AnyApi } from '../api.ts';
import * as declared from './apis.ts';

/** A plain object, because a bundler turns the members of a namespace into getters. */
export const apis = { ...declared } as const;

const byKey: ReadonlyMap<number, AnyApi> = new Map(Object.values(apis).map((api) => [api.key, api]));

export function apiByKey(key: number): AnyApi | undefined {
  return byKey.get(key);
}
