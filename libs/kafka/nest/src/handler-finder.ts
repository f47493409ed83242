import type { Type } from '@nestjs/common';
import type { DiscoveryService, MetadataScanner } from '@nestjs/core';
import { STATIC_CONTEXT } from '@nestjs/core/injector/constants.js';
import { enhancedCall, type Method } from './enhanced-call.ts';
import { requireNoEnhancers } from './enhancer-choice.ts';
import { findEnhancers, type HandlerMethod } from './enhancer-lookup.ts';
import { enhancerWarnings } from './enhancer-warnings.ts';
import {
  EVENT_METADATA,
  HANDLER_METADATA,
  type HandlerMetadata,
  type KafkaHandlerOptions,
  readMethodMetadata,
} from './kafka-handler.ts';
import { classesCreatedBy, watchFactory, type Wrapper } from './late-instances.ts';
import type { BoundHandler } from './record-processor.ts';

export interface FoundHandlers {
  readonly handlers: readonly BoundHandler[];
  /** One message for each handler that cannot be called, because its class is not a singleton. Calls repeat them. */
  readonly problems: readonly string[];
}

interface UnusableClass {
  readonly type: Function;
  readonly module: Wrapper['host'];
  readonly cause: string;
}

/** Finds the decorated methods of all providers, controllers, enhancers and middleware. */
export class HandlerFinder {
  readonly #discovery: DiscoveryService;
  readonly #scanner: MetadataScanner;
  readonly #defaultEnhancers: KafkaHandlerOptions['enhancers'];
  /** Searched wrappers, instances and classes. Several tokens can stand for one instance. */
  readonly #searched = new WeakSet<object>();
  readonly #singletonClasses = new WeakSet<Function>();
  /** Providers that are not singletons. */
  readonly #scoped: Wrapper[] = [];
  #hasSearched = false;

  constructor(
    discovery: DiscoveryService,
    scanner: MetadataScanner,
    defaultEnhancers: KafkaHandlerOptions['enhancers'],
  ) {
    this.#discovery = discovery;
    this.#scanner = scanner;
    this.#defaultEnhancers = defaultEnhancers;
  }

  /** Searches what Nest has instantiated since the last call. */
  findNew(): FoundHandlers {
    const modules = new Set(this.#discovery.getProviders().flatMap(({ host }) => host ?? []));
    const wrappers = [...modules]
      // A module that is loaded lazily constructs its enhancers after the handlers that need them.
      .filter(({ injectables }) => !this.#hasSearched || ![...injectables.values()].some(isPending))
      .flatMap(({ providers, controllers, injectables, middlewares }) =>
        [providers, controllers, injectables, middlewares].flatMap((collection) => [...collection.values()]),
      )
      .filter((wrapper) => !wrapper.isAlias && !isPending(wrapper) && this.#isNew(wrapper));
    this.#hasSearched = true;
    for (const wrapper of wrappers) {
      if (isSingleton(wrapper)) this.#singletonClasses.add(classOf(wrapper) ?? Object);
      else this.#scoped.push(wrapper);
      if (!isSingleton(wrapper) && wrapper.isFactory) watchFactory(wrapper);
    }
    // A further instance of a singleton's class is no problem, because the singleton gets the records.
    const created = [...modules]
      .flatMap((module) => [...classesCreatedBy(module)].map((type) => ({ type, module })))
      .filter(({ type }) => !this.#singletonClasses.has(type))
      .map((each) => ({ ...each, cause: 'is instantiated by ModuleRef.create' }));
    const unusable = [...this.#scoped.flatMap(scopedClassesOf), ...created];
    // Static methods need no instance.
    const targets = [
      ...wrappers
        .filter(isSingleton)
        .flatMap((wrapper) => [wrapper.instance, classOf(wrapper)].map((target) => ({ target, module: wrapper.host }))),
      ...unusable.map(({ type, module }) => ({ target: type, module })),
    ];
    return {
      handlers: targets
        .filter(({ target }) => Object(target) === target && this.#isNew(target as object))
        .flatMap(({ target, module }) => this.#bind(target as object, module)),
      problems: unusable.flatMap((each) => this.#problemsOf(each)),
    };
  }

  #isNew(value: object): boolean {
    const isNew = !this.#searched.has(value);
    this.#searched.add(value);
    return isNew;
  }

  /** `target` is an instance or a class. */
  #bind(target: object, module: Wrapper['host']): BoundHandler[] {
    const type = (typeof target === 'function' ? target : target.constructor) as Type;
    const holder: object = typeof target === 'function' ? target : Object.getPrototypeOf(target);
    const invoke = (name: string, ...parameters: readonly unknown[]): unknown =>
      (Reflect.get(target, name) as Method).call(target, ...parameters);
    const listeners = this.#decorated(EVENT_METADATA, holder);
    const emit: BoundHandler['emit'] = (event, ...parameters) =>
      Promise.all(
        listeners.filter(({ metadata }) => metadata === event).map(async ({ name }) => invoke(name, ...parameters)),
      );
    return this.#decorated(HANDLER_METADATA, holder).map(({ name, metadata }) => {
      const { enhancers = this.#defaultEnhancers, ...options } = (metadata as HandlerMetadata).options;
      if (![undefined, false, true, 'all'].includes(enhancers)) {
        throw new RangeError(`enhancers of ${type.name}.${name} is ${enhancers}: use true, false or 'all'`);
      }
      const method: HandlerMethod = { type, holder, name, module };
      const call: Method = (...parameters) => invoke(name, ...parameters);
      if (enhancers === undefined) requireNoEnhancers(method);
      const applied = enhancers ? findEnhancers(method, enhancers === 'all') : undefined;
      return {
        ...(metadata as HandlerMetadata),
        options,
        name: `${type.name}.${name}`,
        target,
        enhancerWarnings: applied ? enhancerWarnings(applied) : [],
        call: applied ? enhancedCall(method, applied, call) : call,
        emit,
      };
    });
  }

  #problemsOf({ type, cause }: UnusableClass): string[] {
    return this.#decorated(HANDLER_METADATA, type.prototype).map(
      ({ name }) => `${type.name}.${name} gets no records, because ${type.name} ${cause}: move it to a singleton`,
    );
  }

  #decorated(key: string, holder: object | null): { readonly name: string; readonly metadata: unknown }[] {
    return this.#scanner
      .getAllMethodNames(holder)
      .flatMap((name) => readMethodMetadata(key, holder as object, name).map((metadata) => ({ name, metadata })));
  }
}

function isSingleton(wrapper: Wrapper): boolean {
  return !wrapper.isTransient && wrapper.isDependencyTreeStatic();
}

function scopedClassesOf(wrapper: Wrapper): UnusableClass[] {
  const cause = wrapper.isDependencyTreeStatic()
    ? 'is transient'
    : 'is request-scoped, or has a request-scoped dependency or enhancer';
  return [classOf(wrapper), ...classesCreatedBy(wrapper)].flatMap((type) =>
    type === undefined ? [] : { type, module: wrapper.host, cause },
  );
}

/** While a module is loading, its instances exist before their constructors have run. */
function isPending(wrapper: Wrapper): boolean {
  return isSingleton(wrapper) && wrapper.getInstanceByContextId(STATIC_CONTEXT).isResolved !== true;
}

/** A factory that has not been called reveals its class only through its token. */
function classOf(wrapper: Wrapper): Function | undefined {
  const instance = wrapper.instance ?? wrapper.getStaticTransientInstances()[0]?.instance;
  const type: unknown = instance?.constructor ?? (wrapper.isFactory ? wrapper.token : wrapper.metatype);
  return typeof type === 'function' ? type : undefined;
}
