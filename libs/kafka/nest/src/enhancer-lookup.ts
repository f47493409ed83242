/**
 * Finds the guards, interceptors, pipes and filters of a handler, which Nest calls its enhancers. Nest's own
 * `ExternalContextCreator` does not fit: it always adds the global ones, and silently leaves out those of a controller.
 */
import type {
  ArgumentMetadata,
  CanActivate,
  ExceptionFilter,
  ExecutionContext,
  NestInterceptor,
  PipeTransform,
  Type,
} from '@nestjs/common';
import {
  EXCEPTION_FILTERS_METADATA,
  FILTER_CATCH_EXCEPTIONS,
  GUARDS_METADATA,
  INTERCEPTORS_METADATA,
  PARAMTYPES_METADATA,
  PIPES_METADATA,
  ROUTE_ARGS_METADATA,
} from '@nestjs/common/constants.js';
import { RouteParamtypes } from '@nestjs/common/enums/route-paramtypes.enum.js';
import { ApplicationConfig } from '@nestjs/core';
import type { Wrapper } from './late-instances.ts';

/** A decorated method. */
export interface HandlerMethod {
  readonly type: Type;
  /** The prototype, or the class of a static method. */
  readonly holder: object;
  readonly name: string;
  /** The module that has the instances of its enhancers. */
  readonly module: Wrapper['host'];
}

type ParameterFactory = (data: unknown, context: ExecutionContext) => unknown;

/** What Nest stores for the decorator of a parameter. */
interface DecoratedParameter extends Pick<ArgumentMetadata, 'data' | 'schema'> {
  readonly index: number;
  /** Undefined for `@KafkaPayload`. */
  readonly factory?: ParameterFactory;
  readonly pipes: readonly PipeTransform[];
}

export type Parameter = DecoratedParameter & ArgumentMetadata;

/** Each list is in the order in which it is applied. */
export interface Enhancers {
  readonly guards: CanActivate[];
  readonly interceptors: NestInterceptor[];
  readonly parameters: readonly Parameter[];
  readonly filters: readonly ExceptionFilter[];
  /** Those of `filters` that belong to the whole application. */
  readonly globalFilters: readonly ExceptionFilter[];
}

/** Without a decorated parameter, the pipes get the record itself. */
const RECORD_PARAMETER: DecoratedParameter = { index: 0, factory: (_, context) => context.getArgByIndex(0), pipes: [] };

export function hasEnhancers(method: HandlerMethod): boolean {
  const keys = [GUARDS_METADATA, INTERCEPTORS_METADATA, PIPES_METADATA, EXCEPTION_FILTERS_METADATA];
  return keys.some((key) => declared(method, key).length > 0) || decoratedParameters(method) !== undefined;
}

/** Throws if one of them cannot be used, because a guard that is left out would let every record pass. */
export function findEnhancers(method: HandlerMethod, includesGlobal: boolean): Enhancers {
  const global = includesGlobal ? globalEnhancers(method) : new ApplicationConfig();
  const own = <T>(key: string): T[] => declared<T>(method, key).map((each) => instanceOf(method, each));
  const pipes = [...global.getGlobalPipes(), ...own<PipeTransform>(PIPES_METADATA)];
  return {
    guards: [...global.getGlobalGuards(), ...own<CanActivate>(GUARDS_METADATA)],
    interceptors: [...global.getGlobalInterceptors(), ...own<NestInterceptor>(INTERCEPTORS_METADATA)],
    parameters: parametersOf(method, pipes),
    filters: [...global.getGlobalFilters(), ...own<ExceptionFilter>(EXCEPTION_FILTERS_METADATA)].reverse(),
    globalFilters: global.getGlobalFilters().toReversed(),
  };
}

/** Returns the arguments of the filter's `@Catch`. A filter without any catches every error. */
export function caughtTypes(filter: ExceptionFilter): readonly Type[] {
  return Reflect.getMetadata(FILTER_CATCH_EXCEPTIONS, filter.constructor) ?? [];
}

function parametersOf(method: HandlerMethod, pipes: readonly PipeTransform[]): Parameter[] {
  const types: readonly Type[] = Reflect.getMetadata(PARAMTYPES_METADATA, method.holder, method.name) ?? [];
  return Object.entries(decoratedParameters(method) ?? { record: RECORD_PARAMETER }).map(([key, parameter]) => {
    const isPayload = key === `${RouteParamtypes.BODY}:${parameter.index}`;
    if (!isPayload && parameter.factory === undefined) {
      throw cannotUse(
        method,
        `the decorator of parameter ${parameter.index + 1}: use @KafkaPayload or createParamDecorator`,
      );
    }
    return {
      ...parameter,
      type: isPayload ? 'body' : 'custom',
      metatype: types[parameter.index],
      pipes: [...pipes, ...parameter.pipes.filter(Boolean).map((pipe) => instanceOf(method, pipe))],
    };
  });
}

/** Has the global enhancers. */
export function applicationConfigOf(method: HandlerMethod): ApplicationConfig {
  return method.module?.providers.get(ApplicationConfig)?.instance as ApplicationConfig;
}

function globalEnhancers(method: HandlerMethod): ApplicationConfig {
  const config = applicationConfigOf(method);
  const [scoped] = [
    ...config.getGlobalRequestGuards(),
    ...config.getGlobalRequestInterceptors(),
    ...config.getGlobalRequestPipes(),
    ...config.getGlobalRequestFilters(),
  ];
  if (scoped === undefined) return config;
  throw cannotUse(method, `the global ${scoped.metatype?.name}: make it a singleton, or set enhancers: true`);
}

function instanceOf<T>(method: HandlerMethod, enhancer: T): T {
  if (typeof enhancer !== 'function') return enhancer;
  const wrapper = method.module?.injectables.get(enhancer);
  if (wrapper?.isDependencyTreeStatic() === true && !wrapper.isTransient) return wrapper.instance as T;
  throw cannotUse(method, `${enhancer.name}, because Nest has no singleton of it: pass an instance to the decorator`);
}

function declared<T>({ type, holder, name }: HandlerMethod, key: string): T[] {
  return [type, Reflect.get(holder, name)].flatMap((target) => Reflect.getMetadata(key, target) ?? []);
}

function decoratedParameters({ holder, name }: HandlerMethod): Record<string, DecoratedParameter> | undefined {
  return Reflect.getMetadata(ROUTE_ARGS_METADATA, holder.constructor, name);
}

function cannotUse({ type, name }: HandlerMethod, problem: string): Error {
  return new Error(`${type.name}.${name} cannot use ${problem}`);
}
