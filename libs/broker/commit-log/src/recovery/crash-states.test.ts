// @module-tag long
import { SeededRandom, MemoryFileSystem } from '@seatlog/runtime/testing';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LogConfig } from '../log-config.ts';
import { contentsOf, CrashModel, type LogAction } from '../testing/crash-model.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const CRASH_STATES = Number(process.env['CRASH_STATES'] ?? 250);
const TOPICS = ['seats', 'refunds'];

const append = fc.record({
  type: fc.constant('append' as const),
  size: fc.oneof({ weight: 5, arbitrary: fc.integer({ min: 61, max: 300 }) }, fc.integer({ min: 300, max: 9000 })),
  count: fc.integer({ min: 1, max: 4 }),
  producer: fc.option(fc.integer({ min: 1, max: 3 })),
  later: fc.integer({ min: -50, max: 500 }),
  nextEpoch: fc.boolean(),
});

const action: fc.Arbitrary<LogAction> = fc.oneof(
  { weight: 10, arbitrary: append },
  { weight: 6, arbitrary: fc.constant({ type: 'endTurn' as const }) },
  { weight: 6, arbitrary: fc.record({ type: fc.constant('deliver' as const), place: fc.nat(3) }) },
  { weight: 2, arbitrary: fc.constant({ type: 'flush' as const }) },
  { weight: 1, arbitrary: fc.constant({ type: 'roll' as const }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('truncate' as const), back: fc.nat(20) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('deleteRecords' as const),
      part: fc.double({ min: 0, max: 1, noNaN: true }),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ type: 'retain' as const }) },
  { weight: 1, arbitrary: fc.constant({ type: 'checkpoint' as const }) },
  { weight: 1, arbitrary: fc.constant({ type: 'restart' as const }) },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('wait' as const),
      milliseconds: fc.constantFrom(10, 6000, 70_000),
    }),
  },
);

const config: fc.Arbitrary<Partial<LogConfig>> = fc.record({
  segmentBytes: fc.constantFrom(14, 400, 1500, 20_000),
  indexIntervalBytes: fc.constantFrom(1, 200, 4096),
  flushMessages: fc.constantFrom(1, 1, 3, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY),
  retentionBytes: fc.constantFrom(-1, 3000),
});

const scenario = fc.record({
  seed: fc.integer(),
  config,
  held: fc.boolean(),
  /** A cache size of 0 sends every read to the files. */
  limits: fc.record({
    tailCacheBytes: fc.constantFrom(0, 2000, 1_000_000),
    openSegments: fc.constantFrom(1, 100),
  }),
  steps: fc.array(fc.record({ action, second: fc.boolean() }), { minLength: 1, maxLength: 100 }),
  /** Number of disk changes after which the power fails. */
  crashAt: fc.nat(200),
  type: fc.constantFrom('process' as const, 'power' as const),
  /** Crash again during the recovery from the first crash. */
  crashAgainAt: fc.option(fc.nat(20)),
});

type Scenario = typeof scenario extends fc.Arbitrary<infer Value> ? Value : never;

/** Errors after the power failure end the scenario. Earlier errors fail the test. */
function untilPowerOff(files: MemoryFileSystem, part: () => void): void {
  try {
    part();
  } catch (error) {
    if (!files.isOff) throw error;
  }
}

function performAction(test: TestDirectory, model: CrashModel, topic: string, step: LogAction): void {
  const log = test.directory.get(topic, 0);
  if (log === undefined) return;
  log.updateHighWatermark(log.logEndOffset);
  switch (step.type) {
    case 'append':
      return model.append(log, step);
    case 'endTurn':
      return test.turns.end();
    case 'deliver':
      return test.files.deliver(step.place % Math.max(1, test.files.heldCompletions.length));
    case 'flush':
      return model.flush(log);
    case 'roll':
      return log.roll();
    case 'truncate':
      return model.truncate(log, step.back);
    case 'deleteRecords': {
      const range = log.highWatermark - log.logStartOffset;
      return log.deleteRecordsBefore(log.logStartOffset + Math.floor(range * step.part));
    }
    case 'retain':
      return void log.applyRetention(test.clock.now());
    case 'checkpoint':
      return test.directory.checkpoint();
    case 'wait':
      return test.clock.advance(step.milliseconds);
    case 'restart':
      throw new Error('restarts are handled by runScenario');
    default:
      return step satisfies never;
  }
}

/** Runs the scenario up to the crash. Returns the disk and the models of the logs. */
function runScenario({ seed, config, limits, held, steps, crashAt }: Scenario) {
  const files = new MemoryFileSystem({
    random: new SeededRandom(seed),
    completions: held ? 'held' : 'immediate',
  });
  const models = new Map<string, CrashModel>();
  untilPowerOff(files, () => {
    let test = openTestDirectory({ files, config, limits });
    for (const topic of TOPICS) {
      const log = test.log(topic);
      models.set(topic, new CrashModel(log.config));
    }
    files.powerOffAfter(crashAt);
    for (const { action, second } of steps) {
      const topic = TOPICS[second ? 1 : 0] ?? '';
      const model = models.get(topic);
      if (model === undefined || files.isOff) return;
      if (action.type === 'restart') test = stopAndStart(test, models);
      else performAction(test, model, topic, action);
    }
    completeAll(test);
    if (!files.isOff) verifyAll(test, models, 'none');
  });
  return { files, models };
}

function completeAll({ files, turns }: TestDirectory): void {
  while (!files.isOff && (turns.pending > 0 || files.heldCompletions.length > 0)) {
    turns.endAll();
    files.deliverAll();
  }
}

function stopAndStart(test: TestDirectory, models: ReadonlyMap<string, CrashModel>): TestDirectory {
  completeAll(test);
  const { completions } = test.files;
  test.files.completions = 'immediate';
  const next = test.restart();
  for (const [topic, model] of models) model.restarted(next.log(topic));
  test.files.completions = completions;
  return next;
}

function expectLogSurvives(input: Scenario): void {
  const { files, models } = runScenario(input);
  files.crash({ type: input.type });
  files.completions = 'immediate';
  if (input.crashAgainAt !== null) {
    files.powerOffAfter(input.crashAgainAt);
    untilPowerOff(files, () => openTestDirectory({ files, config: input.config, limits: input.limits }));
    files.crash({ type: input.type });
  }
  const first = openTestDirectory({ files, config: input.config, limits: input.limits });
  verifyAll(first, models, input.type);
  verifySame(first, first.crash(input.type));
  const again = openAfterCrash(files, input);
  for (const [topic, model] of models) appendAfterRecovery(again, topic, model);
  verifyAll(again.restart(), models, 'none');
}

function openAfterCrash(files: MemoryFileSystem, { config, limits }: Scenario): TestDirectory {
  files.crash({ type: 'process' });
  return openTestDirectory({ files, config, limits });
}

function verifyAll(
  test: TestDirectory,
  models: ReadonlyMap<string, CrashModel>,
  type: 'process' | 'power' | 'none',
): void {
  expect([...test.directory.failures.values()]).toEqual([]);
  for (const [topic, model] of models) {
    const log = test.directory.get(topic, 0);
    // The directory can be lost with its contents if none of them was acknowledged.
    model.verify(log ?? test.log(topic), type);
  }
}

/** A second start finds the same logs and repairs nothing. */
function verifySame(before: TestDirectory, after: TestDirectory): void {
  for (const log of after.directory.partitions()) {
    const same = before.directory.get(log.topic, 0);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([same?.logStartOffset, same?.logEndOffset]);
  }
  expect(after.events.filter((event) => event.level !== 'info')).toEqual([]);
}

function appendAfterRecovery(test: TestDirectory, topic: string, model: CrashModel): void {
  const log = test.log(topic);
  model.adopt(log);
  for (let round = 0; round < 3; round += 1) {
    model.append(log, { type: 'append', size: 150, count: 2, producer: 1, later: 1, nextEpoch: false });
    test.turns.endAll();
  }
  expect(contentsOf(log).length).toBeGreaterThanOrEqual(3);
}

describe('a log after a crash', () => {
  it('F1, F5: is a contiguous prefix of the appended batches, contains all acknowledged ones, and stays the same', {
    timeout: 120_000 + 200 * CRASH_STATES,
  }, async () => {
    await fc.assert(fc.property(scenario, expectLogSurvives), { numRuns: CRASH_STATES });
  });
});
