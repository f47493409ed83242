/** Calls a handler in the order of a request in Nest: guards, interceptors, pipes, the method, and a filter for an error. */
import {
  type ExceptionFilter,
  type ExecutionContext,
  ForbiddenException,
  HttpException,
  HttpStatus,
  Logger,
} from '@nestjs/common';
import { GuardsConsumer } from '@nestjs/core/guards/guards-consumer.js';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { InterceptorsConsumer } from '@nestjs/core/interceptors/interceptors-consumer.js';
import { caughtTypes, type Enhancers, type HandlerMethod, type Parameter } from './enhancer-lookup.ts';
import { type AnyRecord, UnprocessableRecordError } from './kafka-handler.ts';
import { MethodRuns } from './method-runs.ts';
import type { BoundHandler } from './record-processor.ts';

export type Method = (...parameters: readonly unknown[]) => unknown;

/** As in `@nestjs/microservices`, so that enhancers can use `switchToRpc()`. */
const CONTEXT_TYPE = 'rpc';
const SWALLOWED = 'has swallowed a failure, so the records are committed without retry or onFailure';
const TRANSIENT_STATUSES: readonly number[] = [HttpStatus.REQUEST_TIMEOUT, HttpStatus.TOO_MANY_REQUESTS];

const logger = new Logger('KafkaHandler');
const guardsConsumer = new GuardsConsumer();
const interceptorsConsumer = new InterceptorsConsumer();

/** The returned function ends only after the method, so that no record is retried or committed while the method runs. */
export function enhancedCall(method: HandlerMethod, enhancers: Enhancers, invoke: Method): BoundHandler['call'] {
  const { guards, interceptors, parameters, filters } = enhancers;
  const { prototype } = method.type;
  const callback = Reflect.get(method.holder, method.name) as Method;
  return async (records, callContext) => {
    const args = [records, callContext];
    const context = new ExecutionContextHost(args, method.type, callback);
    context.setType(CONTEXT_TYPE);
    const { signal } = callContext;
    const runs = new MethodRuns(signal);
    let hasReachedMethod = false;
    const run = async (runSignal: AbortSignal): Promise<unknown> => {
      // The context is not copied, because enhancers may share values with the method through it.
      if (interceptors.length > 0) Object.assign(callContext, { signal: runSignal });
      const values: unknown[] = [...args];
      for (const parameter of parameters) values[parameter.index] = await valueOf(parameter, context);
      runSignal.throwIfAborted();
      hasReachedMethod = true;
      return invoke(...values);
    };
    const next = (): Promise<unknown> => runs.start(run);
    const warn = (message: string, error?: unknown): void =>
      logger.warn(message, { error, handler: `${method.type.name}.${method.name}`, ...positionOf(records) });
    const waitForMethod = (): Promise<PromiseSettledResult<unknown>> => {
      if (runs.isRunning) warn('an interceptor has ended the call, but the partition waits until the handler returns');
      return runs.close();
    };
    try {
      const isAllowed = await guardsConsumer.tryActivate(guards, args, prototype, callback, CONTEXT_TYPE);
      if (!isAllowed) throw new ForbiddenException('a guard has refused the record');
      await complete(interceptorsConsumer.intercept(interceptors, args, prototype, callback, next, CONTEXT_TYPE));
      const outcome = await waitForMethod();
      if (outcome.status === 'fulfilled') return;
      signal.throwIfAborted();
      warn(`an interceptor ${SWALLOWED}`, outcome.reason);
    } catch (error) {
      // The records of an aborted call must be consumed again, so no filter may swallow its error.
      const filter = await applyFilter(signal.aborted ? [] : filters, error, context).catch(
        async (unhandled: unknown) => {
          // Only a failed call aborts its method. The records of any other call are committed, so their work must finish.
          runs.abort(unhandled);
          await waitForMethod();
          throw hasReachedMethod ? unhandled : asRefusal(unhandled);
        },
      );
      await waitForMethod();
      signal.throwIfAborted();
      warn(`the filter ${filter.constructor.name} ${SWALLOWED}`, error);
    }
  };
}

/** For the log: the first record of a call, and the number of its records. */
function positionOf(records: AnyRecord | readonly AnyRecord[]): object {
  const all = [records].flat();
  const { topic, partition, offset } = all[0] as AnyRecord;
  return { topic, partition, offset, recordCount: all.length };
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

/** Returns the filter that has handled the error, and rejects if none has. */
async function applyFilter(
  filters: readonly ExceptionFilter[],
  error: unknown,
  context: ExecutionContext,
): Promise<ExceptionFilter> {
  const filter = filters.find((each) => {
    const types = caughtTypes(each);
    return types.length === 0 || types.some((type) => error instanceof type);
  });
  if (filter === undefined) throw error;
  // oxlint-disable-next-line promise/valid-params -- A filter is no promise.
  await complete(filter.catch(error, context));
  return filter;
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
