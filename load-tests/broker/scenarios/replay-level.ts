/** Runs the scenarios in `scripts/` as attempts. A finding that does not hold is a violation. */
import { CommandError } from '@seatlog/runtime';
import { type Experiment, experiments, isExperimentName, LabHarness, paceOf, textReporter } from './index.ts';
import { configsOf, type Settings } from '../../run/plan/settings.ts';
import { emptyMeasurement } from '../../run/run-folder/attempt.ts';
import type { Level, SubjectContext, Trial } from '../../run/runner/subject.ts';

export const replayLevel: Level = {
  defaults: { rate: 0 },
  figures: ['isrShrinkMs', 'survived'],
  normalize(settings, external) {
    if (external.brokers !== undefined)
      throw new CommandError('A replay stops the brokers that it starts. Unset BROKERS.');
    if (Object.keys(configsOf(settings, 'topic')).length > 0)
      throw new CommandError('A replay configures its own topic. Use --broker instead of --topic.');
    experimentOf(settings);
    return settings;
  },
  estimateSeconds: (settings) => 5 + 20 * settings['time-factor'],
  createSubject: (context) => ({ prepare: (settings) => startReplay(settings, context) }),
};

function experimentOf({ replay }: Settings): Experiment<unknown> {
  if (isExperimentName(replay)) return experiments[replay];
  throw new CommandError(
    `Unknown experiment ${replay}. Available experiments: ${Object.keys(experiments).join(', ')}.`,
  );
}

async function startReplay(settings: Settings, { dataDirectory, signal, onProgress }: SubjectContext): Promise<Trial> {
  const experiment = experimentOf(settings);
  const pace = paceOf(settings['time-factor'], settings.wait);
  const startedAt = performance.now();
  const elapsedMs = (): number => performance.now() - startedAt;
  const harness = await LabHarness.start({
    dataDirectory,
    signal,
    topic: experiment.topic,
    properties: { ...experiment.properties(pace), ...configsOf(settings, 'broker') },
    reporter: textReporter((text) => onProgress(text.trimEnd()), elapsedMs),
  });
  let observed: unknown;
  return {
    async measure() {
      observed = await experiment.run(harness, pace);
    },
    evaluate() {
      const findings = experiment.verdict(observed, pace);
      const failed = findings.filter(({ held }) => !held);
      return Promise.resolve({
        ...emptyMeasurement,
        seconds: elapsedMs() / 1000,
        figures: experiment.figures?.(observed) ?? {},
        violations: failed.map(
          ({ rule, statement, expected, found }) => `${rule} ${statement}: expected ${expected}, found ${found}`,
        ),
        details: { observed, findings },
      });
    },
    [Symbol.asyncDispose]: () => harness[Symbol.asyncDispose](),
  };
}
