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
  ParseIntPipe,
  Query,
  Scope,
  SetMetadata,
  UseFilters,
  UseGuards,
  UseInterceptors,
  UsePipes,
} from '@nestjs/common';
import { APP_GUARD, Reflector } from '@nestjs/core';
import { Test } from '@nestjs/testing';
import { type ConsumedRecord, createClient, defineTopic, string } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { EMPTY, tap, throwError } from 'rxjs';
import { beforeEach, expect, it, vi } from 'vitest';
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

it.each<[Partial<KafkaModuleOptions>, string[], number]>([
  [{}, ['a'], 1],
  [{ enhancers: false }, ['a'], 0],
  [{ enhancers: true }, ['class', 'method', 'A'], 0],
  [{ enhancers: 'all' }, ['global', 'class', 'method', 'A'], 0],
])('with %j, calls %j and warns %i times', async (options, expected, warningCount) => {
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
  expect(await run({ providers }, ['a'], options)).toHaveLength(warningCount);
  expect(calls).toEqual(expected);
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
