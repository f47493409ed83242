// @module-tag long
import {
  ConsoleLogger,
  Controller,
  Global,
  Inject,
  Injectable,
  Module,
  type ModuleMetadata,
  Scope,
  type Type,
  UseGuards,
} from '@nestjs/common';
import { LazyModuleLoader, ModuleRef, REQUEST } from '@nestjs/core';
import { Test } from '@nestjs/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  KafkaConsumers,
  KafkaHandler,
  type KafkaHandlerOptions,
  KafkaModule,
  type KafkaModuleOptions,
} from './index.ts';

const options = { topic: 'jobs', retry: { retries: 0 }, onFailure: 'dead-letter' } satisfies KafkaHandlerOptions;

let cluster: TestCluster;
let resources: AsyncDisposableStack;
let calls: string[];
let errors: string[];
let warnings: string[];

beforeEach(async () => {
  resources = new AsyncDisposableStack();
  [calls, errors, warnings] = [[], [], []];
  const topics = ['jobs', 'chores', 'jobs.dlq'].map((name) => ({ name }));
  cluster = resources.use(await createTestCluster({ topics }));
  await using client = createClient(cluster.clientOptions);
  for (const topic of ['jobs', 'chores']) await client.producer().send({ topic, value: 'a' });
});
afterEach(() => resources.disposeAsync());

async function createApp({ imports = [], ...metadata }: ModuleMetadata, overrides: Partial<KafkaModuleOptions> = {}) {
  const logger = new ConsoleLogger({ logLevels: [] });
  vi.spyOn(logger, 'error').mockImplementation((message) => void errors.push(message));
  vi.spyOn(logger, 'warn').mockImplementation((message) => void warnings.push(message));
  const kafka = KafkaModule.forRoot({
    client: cluster.clientOptions,
    consumer: { groupId: 'workers' },
    drainTimeoutMs: 60_000,
    ...overrides,
  });
  const app = await Test.createTestingModule({ imports: [kafka, ...imports], ...metadata })
    .setLogger(logger)
    .compile();
  resources.defer(() => app.close());
  return app;
}

const startApp = async (...parameters: Parameters<typeof createApp>) => (await createApp(...parameters)).init();

function moduleOf(metadata: ModuleMetadata): Type {
  @Module(metadata)
  class SomeModule {}
  return SomeModule;
}

async function committedOffset(): Promise<number | null | undefined> {
  await using client = createClient(cluster.clientOptions);
  const partitions = [{ topic: 'jobs', partition: 0 }];
  return (await client.admin().fetchOffsets('workers', { partitions }))[0]?.offset;
}

function createListener(overrides: Partial<KafkaHandlerOptions> = {}) {
  class Listener {
    readonly name = 'constructed';

    @KafkaHandler({ ...options, ...overrides })
    handle() {
      calls.push(this.name);
    }

    canActivate = () => true;
  }
  return Listener;
}

describe('a shutdown', () => {
  it('F71: finishes the handlers before any module is destroyed', async () => {
    const working = Promise.withResolvers<void>();
    class Store {
      onModuleDestroy = () => void calls.push('destroy');
    }
    @Global()
    @Module({ providers: [Store] })
    class GlobalModule {}
    class Listener extends Store {
      @KafkaHandler(options)
      async handle() {
        calls.push('begin');
        await working.promise;
      }
    }
    cluster.onRequest('offsetCommit', () => void calls.push('commit'));
    const app = await startApp({ imports: [GlobalModule, moduleOf({ providers: [Store] })], providers: [Listener] });
    await expect.poll(() => calls).toEqual(['begin']);
    const closing = app.close();
    working.resolve();
    await closing;
    expect(calls).toEqual(['begin', 'commit', 'destroy', 'destroy', 'destroy']);
  });

  it.each(['dead-letter', 'skip'] as const)('T7: leaves a record that fails, despite %s', async (onFailure) => {
    const working = Promise.withResolvers<void>();
    class Listener {
      @KafkaHandler({ ...options, onFailure })
      async handle() {
        calls.push('begin');
        await working.promise;
      }
    }
    const app = await startApp({ providers: [Listener] });
    await expect.poll(() => calls).toEqual(['begin']);
    const closing = app.close();
    setImmediate(() => working.reject(new Error('the database shuts down too')));
    await closing;
    expect(cluster.records('jobs.dlq')).toEqual([]);
    expect(await committedOffset()).toBeFalsy();
  });
});

describe('a start', () => {
  it('T7: gives up no record while a dependency is still opening', async () => {
    const failed = Promise.withResolvers<void>();
    class Listener {
      isOpen = false;

      async onApplicationBootstrap() {
        await failed.promise;
        this.isOpen = true;
      }

      @KafkaHandler(options)
      handle() {
        calls.push(this.isOpen ? 'saved' : 'failed');
        failed.resolve();
        if (!this.isOpen) throw new Error('not connected');
      }
    }
    await startApp({ providers: [Listener] });
    await expect.poll(committedOffset).toBe(1);
    expect(calls).toEqual(['failed', 'saved']);
    expect(cluster.records('jobs.dlq')).toEqual([]);
  });
});

describe('a handler', () => {
  const guardedBy = (guard: Type) => {
    @Controller()
    @UseGuards(guard)
    class Guarded {}
    return Guarded;
  };
  const apply = (decorator: ClassDecorator, type: Type) => Reflect.decorate([decorator], type) as Type;
  const creatorOf = (type: Type, keep: (instance: unknown) => unknown) => ({
    provide: 'a',
    inject: [ModuleRef],
    useFactory: (moduleRef: ModuleRef) => moduleRef.create(type).then(keep),
  });
  const scoped = (scope: Scope, type: Type) => apply(Injectable({ scope }), type);

  it.each<[string, (type: Type) => ModuleMetadata]>([
    ['a controller', (type) => ({ controllers: [apply(Controller(), type)] })],
    ['a value', (type) => ({ providers: [{ provide: 'a', useValue: new type() }] })],
    ['a factory', (type) => ({ providers: [{ provide: 'a', useFactory: async () => new type() }] })],
    ['a provider with an alias', (type) => ({ providers: [type, { provide: 'a', useExisting: type }] })],
    ['a subclass', (type) => ({ providers: [class extends type {}] })],
    ['a module', (type) => ({ imports: [apply(Module({}), type)] })],
    ['a guard', (type) => ({ controllers: [guardedBy(type)] })],
    ['a factory that calls ModuleRef.create', (type) => ({ providers: [creatorOf(type, (instance) => instance)] })],
  ])('of %s gets the records, with one consumer', async (_name, provide) => {
    const app = await startApp(provide(createListener()));
    await expect.poll(committedOffset).toBe(1);
    expect({ calls, errors, warnings }).toEqual({ calls: ['constructed'], errors: [], warnings: [] });
    await using client = createClient(cluster.clientOptions);
    expect((await client.admin().describeGroups(['workers']))[0]?.members).toHaveLength(1);
    expect(() => app.get(KafkaConsumers).checkHealth()).not.toThrow();
  });

  it('of a module that is loaded lazily gets the records, but not before its constructor has run', async () => {
    const app = await startApp({});
    const connecting = Promise.withResolvers<void>();
    const slow = createListener();
    Inject('connection')(slow, undefined, 0);
    const connection = { provide: 'connection', useFactory: () => connecting.promise };
    class Fast {
      @KafkaHandler({ ...options, groupId: 'fast' })
      handle() {
        connecting.resolve();
      }
    }
    await app.get(LazyModuleLoader).load(() => moduleOf({ providers: [connection, slow, Fast] }));
    await expect.poll(() => calls).toEqual(['constructed']);
  });

  it('gets the records if it is static, bound, wrapped by another decorator, or has two topics', async () => {
    const Wrapped: MethodDecorator = (_target, _name, descriptor: PropertyDescriptor) => {
      const method = descriptor.value;
      descriptor.value = () => method();
    };
    class Listener {
      constructor() {
        this.bound = this.bound.bind(this);
      }

      @KafkaHandler({ ...options, groupId: 'static' })
      static handle() {
        calls.push('static');
      }

      @KafkaHandler({ ...options, groupId: 'bound' })
      bound() {
        calls.push('bound');
      }

      @Wrapped
      @KafkaHandler({ ...options, groupId: 'wrapped' })
      wrapped() {
        calls.push('wrapped');
      }

      @KafkaHandler(options)
      @KafkaHandler({ ...options, topic: 'chores', groupId: 'chores' })
      both({ topic }: { topic: string }) {
        calls.push(topic);
      }
    }
    await startApp({ providers: [Listener] });
    await expect.poll(() => calls.toSorted()).toEqual(['bound', 'chores', 'jobs', 'static', 'wrapped']);
  });

  it.each<[string, string, (type: Type) => ModuleMetadata]>([
    ['a transient provider', 'transient', (type) => ({ providers: [scoped(Scope.TRANSIENT, type)] })],
    ['a request-scoped provider', 'request-scoped', (type) => ({ providers: [scoped(Scope.REQUEST, type)] })],
    [
      'a controller that injects the request',
      'request-scoped',
      (type) => {
        Inject(REQUEST)(type, undefined, 0);
        return { controllers: [apply(Controller(), type)] };
      },
    ],
    [
      'a request-scoped factory',
      'request-scoped',
      (type) => ({ providers: [{ provide: type, scope: Scope.REQUEST, useFactory: () => new type() }] }),
    ],
    [
      'a transient factory',
      'transient',
      (type) => ({
        providers: [
          { provide: 'a', scope: Scope.TRANSIENT, useFactory: () => new type() },
          { provide: 'b', inject: ['a'], useFactory: () => 'b' },
        ],
      }),
    ],
    ['a created class', 'instantiated by ModuleRef', (type) => ({ providers: [creatorOf(type, () => 'other')] })],
  ])('of %s is reported by the log and the health check', async (_name, cause, provide) => {
    const app = await startApp(provide(createListener()));
    const problem = `Listener.handle gets no records, because Listener is ${cause}`;
    expect(errors).toEqual([expect.stringContaining(problem)]);
    expect(() => app.get(KafkaConsumers).checkHealth()).toThrow(problem);
    await app.close();
    expect({ calls, committed: await committedOffset() }).toEqual({ calls: [], committed: null });
  });

  it.each([Scope.REQUEST, Scope.TRANSIENT])(
    'of a factory with scope %i and another token is reported after its first call',
    async (scope) => {
      const Listener = createListener();
      const app = await startApp({ providers: [{ provide: 'a', scope, useFactory: () => new Listener() }] });
      expect(await app.resolve('a')).toBeInstanceOf(Listener);
      await expect.poll(() => errors).toEqual([expect.stringContaining('Listener.handle gets no records')]);
      expect(() => app.get(KafkaConsumers).checkHealth()).toThrow('Listener.handle');
    },
  );
});

describe('a warning', () => {
  const Listener = createListener();
  class Mailer extends Listener {}
  class Twice {
    @KafkaHandler(options)
    @KafkaHandler({ ...options, groupId: 'others' })
    handle() {}
  }

  it.each<[string, ModuleMetadata]>([
    ['Listener.handle and Mailer.handle split the records of jobs', { providers: [Listener, Mailer] }],
    ['has several instances', { providers: [Listener], imports: [moduleOf({ providers: [Listener] })] }],
    ['gets each record of jobs once for each of its groups', { providers: [Twice] }],
    ['gets its own dead letters', { providers: [createListener({ deadLetterTopic: 'jobs' })] }],
    ['because it has no group', { providers: [createListener({ groupId: undefined as never })] }],
  ])('at the start says: %s', async (text, metadata) => {
    await startApp(metadata);
    expect(warnings).toEqual([expect.stringContaining(text)]);
  });

  it('is not needed for other groups, other topics, or a dead letter topic that the broker creates', async () => {
    cluster = resources.use(await createTestCluster({ clock: 'virtual' }));
    const providers = [Listener, createListener({ groupId: 'others' }), createListener({ topic: 'chores' })];
    const app = await startApp({ providers });
    await cluster.advance(10_000);
    app.get(KafkaConsumers).checkHealth();
    await cluster.waitFor(app.close());
    expect(warnings).toEqual([]);
  });

  it.each([true, false])('names a second module only if runHandlers is true: %s', async (runHandlers) => {
    const consumer = { groupId: 'second' };
    const second = KafkaModule.forRoot({ client: cluster.clientOptions, consumer, isGlobal: false, runHandlers });
    const app = await startApp({ imports: [second], providers: [Listener] });
    expect(warnings.some((warning) => warning.includes('set runHandlers: false'))).toBe(runHandlers);
    const consumers = app.get(KafkaConsumers, { each: true }).flatMap((each) => each.progress());
    expect(consumers).toHaveLength(runHandlers ? 2 : 1);
  });

  it('names a missing topic and dead letter topic, and the handler continues when they exist', async () => {
    const brokerConfig = { 'auto.create.topics.enable': 'false' };
    cluster = resources.use(await createTestCluster({ clock: 'virtual', brokerConfig }));
    vi.useFakeTimers();
    resources.defer(() => void vi.useRealTimers());
    class Failing {
      @KafkaHandler(options)
      handle() {
        throw new Error('invalid');
      }
    }
    const app = await startApp({ providers: [Failing] });
    const nextWarnings = () => cluster.advance(5000).then(() => warnings.splice(0));
    expect(await nextWarnings()).toEqual([expect.stringMatching(/^topic jobs does not exist/)]);
    await cluster.createTopic('jobs');
    expect(await nextWarnings()).toEqual([expect.stringMatching(/^Failing.handle will stop.*create jobs.dlq/)]);
    await using client = createClient(cluster.clientOptions);
    await cluster.waitFor(client.producer().send({ topic: 'jobs', value: 'a' }));
    expect(await nextWarnings()).toEqual([expect.stringMatching(/^topic jobs.dlq does not exist/)]);
    expect(app.get(KafkaConsumers).progress()).toMatchObject([{ reason: 'a dead letter waits for jobs.dlq' }]);
    await cluster.createTopic('jobs.dlq');
    expect(await nextWarnings()).toEqual([]);
    expect(cluster.records('jobs.dlq')).toHaveLength(1);
    await cluster.waitFor(app.close());
  });
});
