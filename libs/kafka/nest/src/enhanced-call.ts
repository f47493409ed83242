/** Calls a handler in the order of a request in Nest: guards, interceptors, pipes, the method, and a filter for an error. */
import {
  type ExceptionFilter,
  type ExecutionContext,
  ForbiddenException,
  HttpException,
  HttpStatus,
  type Type,
} from '@nestjs/common';
import { FILTER_CATCH_EXCEPTIONS } from '@nestjs/common/constants.js';
import { GuardsConsumer } from '@nestjs/core/guards/guards-consumer.js';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { InterceptorsConsumer } from '@nestjs/core/interceptors/interceptors-consumer.js';
import type { Enhancers, HandlerMethod, Parameter } from './enhancer-lookup.ts';
import { type AnyRecord, UnprocessableRecordError } from './kafka-handler.ts';
import type { BoundHandler } from './record-processor.ts';

export type Method = (...parameters: readonly unknown[]) => unknown;

/** As in `@nestjs/microservices`, so that enhancers can use `switchToRpc()`. */
const CONTEXT_TYPE = 'rpc';
const TRANSIENT_STATUSES: readonly number[] = [HttpStatus.REQUEST_TIMEOUT, HttpStatus.TOO_MANY_REQUESTS];

const guardsConsumer = new GuardsConsumer();
const interceptorsConsumer = new InterceptorsConsumer();

export function enhancedCall(method: HandlerMethod, enhancers: Enhancers, invoke: Method): BoundHandler['call'] {
  const { guards, interceptors, parameters, filters } = enhancers;
  const { prototype } = method.type;
  const callback = Reflect.get(method.holder, method.name) as Method;
  return async (records, callContext) => {
    const args = [records, callContext];
    const context = new ExecutionContextHost(args, method.type, callback);
    context.setType(CONTEXT_TYPE);
    let hasReachedMethod = false;
    const next = async (): Promise<unknown> => {
      const values: unknown[] = [...args];
      for (const parameter of parameters) values[parameter.index] = await valueOf(parameter, context);
      hasReachedMethod = true;
      return invoke(...values);
    };
    try {
      const isAllowed = await guardsConsumer.tryActivate(guards, args, prototype, callback, CONTEXT_TYPE);
      if (!isAllowed) throw new ForbiddenException('a guard has refused the record');
      await complete(interceptorsConsumer.intercept(interceptors, args, prototype, callback, next, CONTEXT_TYPE));
    } catch (error) {
      // The records of an aborted call must be consumed again, so no filter may swallow its error.
      if (callContext.signal.aborted) throw error;
      await applyFilter(filters, error, context).catch((unhandled: unknown) => {
        throw hasReachedMethod ? unhandled : asRefusal(unhandled);
      });
    }
  };
}

async function valueOf(parameter: Parameter, context: ExecutionContext): Promise<unknown> {
  const { index: _, factory = payloadOf, pipes, ...metadata } = parameter;
  let value = await factory(metadata.data, context);
  for (const pipe of pipes) value = await pipe.transform(value, metadata);
  return value;
}

function payloadOf(property: unknown, context: ExecutionContext): unknown {
  const pick = ({ value }: AnyRecord): unknown =>
    typeof property === 'string' ? Reflect.get(Object(value), property) : value;
  const records = context.getArgByIndex<AnyRecord | AnyRecord[]>(0);
  return Array.isArray(records) ? records.map(pick) : pick(records);
}

/** Rejects unless a filter has handled the error. */
async function applyFilter(
  filters: readonly ExceptionFilter[],
  error: unknown,
  context: ExecutionContext,
): Promise<void> {
  const filter = filters.find(({ constructor }) => {
    const types: readonly Type[] = Reflect.getMetadata(FILTER_CATCH_EXCEPTIONS, constructor) ?? [];
    return types.length === 0 || types.some((type) => error instanceof type);
  });
  if (filter === undefined) throw error;
  // oxlint-disable-next-line promise/valid-params -- A filter is no promise.
  await complete(filter.catch(error, context));
}

/** Waits for a promise, and for the end of an observable. */
async function complete(pending: unknown): Promise<void> {
  const result = (await pending) as { subscribe?: unknown; forEach(next: () => void): Promise<void> } | undefined;
  if (typeof result?.subscribe === 'function') await result.forEach(() => {});
}

/** Nest's guards and pipes refuse their input with a status of 400 to 499. A retry would be refused again. */
function asRefusal(error: unknown): unknown {
  if (!(error instanceof HttpException)) return error;
  if (error.getStatus() >= 500 || TRANSIENT_STATUSES.includes(error.getStatus())) return error;
  // A validation pipe lists its findings in the response.
  const { message = error.message } = error.getResponse() as { readonly message?: string | readonly string[] };
  return Object.assign(new UnprocessableRecordError(error.name, [message].flat().join('; ')), { cause: error });
}
