/**
 * Notes the classes that Nest instantiates without keeping a record, so that their handlers can be reported. Nest has no
 * hook for this, so the two functions that create such instances are wrapped.
 */
import { type DiscoveryService, ModuleRef } from '@nestjs/core';

export type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];
type Factory = (...dependencies: readonly unknown[]) => unknown;

/** By the module or the provider that has created them. */
const classes = new WeakMap<object, Set<Function>>();

export function classesCreatedBy(creator: object): ReadonlySet<Function> {
  return classes.get(creator) ?? new Set();
}

function note(creator: object, instance: unknown): void {
  const type = instance?.constructor;
  if (typeof type === 'function') classes.getOrInsertComputed(creator, () => new Set()).add(type);
}

/** For a scoped factory, which Nest may call for the first time with a request. */
export function watchFactory(wrapper: Wrapper): void {
  const factory = wrapper.metatype as Factory;
  wrapper.metatype = async (...dependencies: readonly unknown[]): Promise<unknown> => {
    const instance = await factory(...dependencies);
    note(wrapper, instance);
    return instance;
  };
}

// `ModuleRef.create` calls this method. It is wrapped on import, because a constructor or a factory may call it before
// any code of this package has been instantiated.
const prototype = ModuleRef.prototype as unknown as {
  instantiateClass: (type: Function, module: object, ...rest: readonly unknown[]) => Promise<unknown>;
};
const { instantiateClass } = prototype;
prototype.instantiateClass = async function instantiateAndNote(type, module, ...rest) {
  const instance = await instantiateClass.call(this, type, module, ...rest);
  note(module, instance);
  return instance;
};
