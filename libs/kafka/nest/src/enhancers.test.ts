import {
  type ArgumentsHost,
  BadRequestException,
  type CallHandler,
  Catch,
  ConsoleLogger,
  Controller,
  createParamDecorator,
  type ExecutionContext,
  HttpException,
  Inject,
  Injectable,
  type ModuleMetadata,
  ParseArrayPipe,
  ParseIntPipe,
  type PipeTransform,
  Query,
  Scope,
  SetMetadata,
  StandardSchemaValidationPipe,
  UseFilters,
  UseGuards,
  UseInterceptors,
  UsePipes,
  ValidationPipe,
  type ValidationPipeOptions,
} from '@nestjs/common';
import { APP_FILTER, APP_GUARD, APP_PIPE, Reflector } from '@nestjs/core';
import { Test } from '@nestjs/testing';
import { type ConsumedRecord, createClient, defineTopic, string } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import {
  catchError,
  EMPTY,
  identity,
  merge,
  mergeMap,
  type MonoTypeOperatorFunction,
  retry,
  Subject,
  take,
  tap,
  throwError,
} from 'rxjs';
import { beforeEach, expect, it, vi } from 'vitest';
import { clientTime } from './client-time.ts';
import {
  type FailedRecord,
  KafkaBatch,
  type KafkaCallContext,
  KafkaHandler,
  KafkaModule,
  type KafkaModuleOptions,
  KafkaPayload,
  OnKafkaEvent,
} from './index.ts';

const jobs = defineTopic({ name: 'jobs', key: string, value: string });
type Job = ConsumedRecord<typeof jobs>;
const plain = { topic: jobs, groupId: 'workers', retry: { retries: 1 }, onFailure: 'skip' } as const;
const enhanced = { ...plain, enhancers: true } as const;

/** Waits in the virtual time of the running application. */
let sleep: (ms: number) => Promise<void>;
let calls: unknown[];
beforeEach(() => void (calls = []));

const valueIn = (host: ArgumentsHost): string => host.switchToRpc().getData<Job>().value;
const noting = (name: string) => ({ canActivate: () => calls.push(name) > 0 });

class Failures {
  @OnKafkaEvent('failed')
  onFailed({ record, code, attempts }: FailedRecord): void {
    calls.push(`${record.value} failed with ${code} in attempt ${attempts}`);
  }
}

/** Runs an application until it has committed all values, and returns its warnings. */
async function run(
  metadata: ModuleMetadata,
  values: string[],
  options: Partial<KafkaModuleOptions> = {},
): Promise<unknown[]> {
  await using cluster = await createTestCluster({ clock: 'virtual', topics: [{ name: 'jobs' }] });
  sleep = (ms) => clientTime(cluster.clientOptions).sleep(ms, new AbortController().signal);
  await using client = createClient(cluster.clientOptions);
  await cluster.waitFor(
    client.producer().sendAll(
      'jobs',
      values.map((value) => ({ value })),
    ),
  );
  const logger = new ConsoleLogger({ logLevels: [] });
  const warn = vi.spyOn(logger, 'warn');
  const imports = [KafkaModule.forRoot({ client: cluster.clientOptions, ...options })];
  const app = await Test.createTestingModule({ imports, ...metadata })
    .setLogger(logger)
    .compile();
  await app.init();
  await cluster.advance(5000);
  await cluster.waitFor(app.close());
  expect(await cluster.waitFor(client.admin().fetchOffsets('workers'))).toMatchObject([{ offset: values.length }]);
  return warn.mock.calls.map(([message]) => message);
}

it.each(['providers', 'controllers'])('applies the enhancers of %s in order, with their dependencies', async (list) => {
  class Guard {
    @Inject(Reflector) readonly reflector!: Reflector;

    canActivate(context: ExecutionContext): boolean {
      calls.push(`${context.getType()} guard of ${context.getClass().name}`);
      return valueIn(context) !== this.reflector.get('refuses', context.getHandler());
    }
  }
  class Interceptor {
    intercept(context: ExecutionContext, next: CallHandler) {
      return valueIn(context) === 'ignored' ? EMPTY : next.handle().pipe(tap(() => calls.push('intercepted')));
    }
  }
  const Offset = createParamDecorator((_, context) => context.switchToRpc().getData<Job>().offset);
  @Controller()
  @UseGuards(Guard)
  class Worker extends Failures {
    @SetMetadata('refuses', '13')
    @KafkaHandler(enhanced)
    @UseInterceptors(Interceptor)
    async handle(@KafkaPayload(ParseIntPipe) value: number, { attempt }: KafkaCallContext, @Offset() offset: number) {
      await new Promise(setImmediate);
      calls.push({ value, attempt, offset });
    }
  }
  expect(await run({ [list]: [Worker] }, ['13', 'x', 'ignored', '7'])).toEqual([]);
  const guard = 'rpc guard of Worker';
  expect(calls).toEqual([
    guard,
    '13 failed with ForbiddenException in attempt 1',
    guard,
    'x failed with BadRequestException in attempt 1',
    guard,
    guard,
    { value: 7, attempt: 1, offset: 3 },
    'intercepted',
  ]);
});

it.each<[Partial<KafkaModuleOptions>, string[]]>([
  [{ enhancers: false }, ['a']],
  [{ enhancers: true }, ['class', 'method', 'A']],
  [{ enhancers: 'all' }, ['global', 'class', 'method', 'A']],
])('with %j, calls %j', async (options, expected) => {
  @UseGuards(noting('class'))
  class Worker {
    @UseGuards(noting('method'))
    @UsePipes({ transform: ({ value }: Job) => ({ value: value.toUpperCase() }) })
    @KafkaHandler(plain)
    handle({ value }: Job) {
      calls.push(value);
    }
  }
  const providers = [Worker, { provide: APP_GUARD, useValue: noting('global') }];
  expect(await run({ providers }, ['a'], options)).toEqual([]);
  expect(calls).toEqual(expected);
});

class Refusal {
  canActivate = () => false;
  transform = () => Promise.reject(new BadRequestException());
}

it.each<[string, { ofClass?: ClassDecorator; ofMethod?: MethodDecorator; global?: object }, string]>([
  ['a guard of its method', { ofMethod: UseGuards(Refusal) }, 'its guards'],
  ['a guard of its class', { ofClass: UseGuards(Refusal) }, 'its guards'],
  ['a pipe of its method', { ofMethod: UsePipes(Refusal) }, 'its guards, interceptors, pipes'],
  ['a global guard', { global: { provide: APP_GUARD } }, 'the global guard Refusal'],
  ['a scoped global guard', { global: { provide: APP_GUARD, scope: Scope.REQUEST } }, 'the global guard Refusal'],
  ['a global pipe', { global: { provide: APP_PIPE } }, 'the global pipe Refusal'],
])('does not start a handler with %s until `enhancers` is set', async (_, { ofClass, ofMethod, global }, cause) => {
  @(ofClass ?? SetMetadata('unused', true))
  class Worker {
    @(ofMethod ?? SetMetadata('unused', true))
    @KafkaHandler(plain)
    handle({ value }: Job) {
      calls.push(value);
    }
  }
  const providers = [Worker, { provide: 'unused', useClass: Refusal, ...global }];
  await expect(run({ providers }, ['a'])).rejects.toThrow(`Worker.handle would run without ${cause}`);
  expect(calls).toEqual([]);
});

it('starts a plain handler beside the global validation pipes of Nest, which would skip its records', async () => {
  class Worker {
    @KafkaHandler(plain)
    handle({ value }: Job) {
      calls.push(value);
    }
  }
  const pipe = { provide: APP_PIPE, useValue: new StandardSchemaValidationPipe() };
  expect(await run({ providers: [Worker, pipe] }, ['a'])).toEqual([]);
  expect(calls).toEqual(['a']);
});

it('retries the errors that no filter handles, and those of a guard that can pass', async () => {
  @Catch(RangeError)
  class Filter {
    catch(error: RangeError, host: ArgumentsHost) {
      return valueIn(host) === 'handled' ? undefined : throwError(() => error);
    }
  }
  class Throttle {
    canActivate(context: ExecutionContext): boolean {
      if (valueIn(context) === 'throttled') throw new HttpException('later', 429);
      return true;
    }
  }
  class Worker extends Failures {
    @UseGuards(Throttle)
    @UseFilters(Filter)
    @KafkaHandler(enhanced)
    handle({ value }: Job) {
      throw value === 'other' ? new BadRequestException() : new RangeError();
    }
  }
  await run({ providers: [Worker] }, ['handled', 'rethrown', 'other', 'throttled']);
  expect(calls).toEqual([
    'rethrown failed with RangeError in attempt 2',
    'other failed with BadRequestException in attempt 2',
    'throttled failed with HttpException in attempt 2',
  ]);
});

class Reporter {
  catch() {}
}

it.each<[string, MonoTypeOperatorFunction<unknown>, Reporter[], string[]]>([
  ['fails the call', identity, [], ['a aborted', 'a', 'b']],
  ['is retried by the interceptor', retry(1), [], ['a aborted', 'a', 'b']],
  ['is swallowed by the interceptor', catchError(() => EMPTY), [], ['a', 'b']],
  ['is swallowed by a filter', identity, [new Reporter()], ['a', 'b']],
])('waits for a slow method after a timeout that %s', async (_, afterTimeout, filters, expected) => {
  // RxJS's own `timeout` would need real time.
  const deadline = new Subject<void>();
  const timeout = deadline.pipe(mergeMap(() => throwError(() => new Error('timeout'))));
  const intercept = (_context: unknown, next: CallHandler) => merge(timeout, next.handle()).pipe(take(1), afterTimeout);
  let callCount = 0;
  class Worker {
    @UseInterceptors({ intercept })
    @UseFilters(...filters)
    @KafkaHandler(enhanced)
    async handle({ value }: Job, { signal }: KafkaCallContext) {
      if ((callCount += 1) === 1) {
        await sleep(100);
        deadline.next();
        await sleep(1000);
      }
      calls.push(signal.aborted ? `${value} aborted` : value);
    }
  }
  await run({ providers: [Worker] }, ['a', 'b']);
  expect(calls).toEqual(expected);
});

it('does not start the method for an interceptor that calls it after its call has failed', async () => {
  let late: CallHandler | undefined;
  const intercept = (_context: unknown, next: CallHandler) => {
    if (late !== undefined) return next.handle();
    late = next;
    return throwError(() => new Error('timeout'));
  };
  class Worker {
    @UseInterceptors({ intercept })
    @KafkaHandler(enhanced)
    handle({ value }: Job) {
      calls.push(value);
    }
  }
  await run({ providers: [Worker] }, ['a', 'b']);
  await expect(late?.handle().forEach(() => {})).rejects.toThrow('after its call had ended');
  expect(calls).toEqual(['a', 'b']);
});

it.each<[string, MethodDecorator, RegExp[]]>([
  ['a global filter', UseFilters(), [/^Worker.handle loses .* global Reporter/, /^the filter Reporter has swallowed/]],
  ['its own filter', UseFilters(Reporter), [/^the filter Reporter has swallowed/]],
  ['its own filter that rethrows', UseFilters({ catch: (error) => throwError(() => error) }), [/retrying/]],
  [
    'an interceptor',
    UseInterceptors({ intercept: (_, next) => next.handle().pipe(catchError(() => EMPTY)) }),
    [/global Reporter/, /^an interceptor has swallowed/],
  ],
])('logs what happens to the failure of a handler with %s', async (_, Enhancer, expected) => {
  class Worker {
    @Enhancer
    @KafkaHandler({ ...plain, enhancers: 'all' })
    handle() {
      throw new Error('no database');
    }
  }
  const warnings = await run({ providers: [Worker, { provide: APP_FILTER, useClass: Reporter }] }, ['a']);
  expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

class JobDto {}
/** These validators refuse every value. */
const packages = {
  validatorPackage: { validate: () => [{ property: 'name', constraints: { refused: 'refused' } }] },
  transformerPackage: { plainToInstance: () => new JobDto(), classToPlain: () => ({}) },
} as ValidationPipeOptions;
const schema = {
  '~standard': { version: 1, vendor: 'test', validate: () => ({ issues: [{ message: 'refused' }] }) },
} as const;
const [byClass, bySchema] = [new ValidationPipe(packages), new StandardSchemaValidationPipe()];

it.each<[string, PipeTransform, ParameterDecorator, unknown, string?]>([
  ['a class', byClass, KafkaPayload(), JobDto],
  ['an expected type', new ValidationPipe({ ...packages, expectedType: JobDto }), KafkaPayload(), Object],
  ['the items of a batch', byClass, KafkaPayload(new ParseArrayPipe({ ...packages, items: JobDto })), Array],
  ['a schema', bySchema, KafkaPayload({ schema }), Object],
  ['no decorator', byClass, () => {}, JobDto, 'give a parameter @KafkaPayload()'],
  ['an interface', byClass, KafkaPayload(), Object, 'a class as its type'],
  ['a batch', byClass, KafkaPayload(), Array, 'ParseArrayPipe'],
  ['no schema', bySchema, KafkaPayload(), JobDto, '@KafkaPayload({ schema })'],
  ['a schema without its pipe', byClass, KafkaPayload({ schema }), Object, 'StandardSchemaValidationPipe'],
])('either validates or warns, with %s', async (_, pipe, Parameter, type, remedy) => {
  const Handler = type === Array ? KafkaBatch(enhanced) : KafkaHandler(enhanced);
  class Worker {
    @UsePipes(pipe)
    @Handler
    handle(@Parameter _job: unknown) {
      calls.push('not validated');
    }
  }
  Reflect.defineMetadata('design:paramtypes', [type], Worker.prototype, 'handle');
  expect(await run({ providers: [Worker] }, ['a'])).toEqual(remedy ? [expect.stringContaining(remedy)] : []);
  expect(calls).toEqual(remedy ? ['not validated'] : []);
});

it('gives up only the refused record of a batch', async () => {
  const canActivate = (context: ExecutionContext) =>
    context.getArgByIndex<Job[]>(0).every(({ value }) => value !== 'c');
  class Worker extends Failures {
    @UseGuards({ canActivate })
    @KafkaBatch(enhanced)
    handle(@KafkaPayload() values: string[]) {
      calls.push(...values);
    }
  }
  await run({ providers: [Worker] }, ['a', 'b', 'c', 'd']);
  expect(calls).toEqual(['a', 'b', 'c failed with ForbiddenException in attempt 1', 'd']);
});

it('does not start with an enhancer or a parameter that it cannot apply', async () => {
  @Injectable({ scope: Scope.TRANSIENT })
  class Guard {
    canActivate = () => false;
  }
  class Guarded {
    @UseGuards(Guard)
    @KafkaHandler(enhanced)
    handle() {}
  }
  class Route {
    @KafkaHandler({ ...plain, enhancers: 'all' })
    handle(@Query() _query: unknown) {}
  }
  const global = { provide: APP_GUARD, useClass: Guard, scope: Scope.REQUEST };
  await expect(run({ providers: [Guarded] }, ['a'])).rejects.toThrow('Guarded.handle cannot use Guard');
  await expect(run({ providers: [Route] }, ['a'])).rejects.toThrow('cannot use the decorator of parameter 1');
  await expect(run({ providers: [Route, global] }, ['a'])).rejects.toThrow('cannot use the global Guard');
});
