/** The derived level: the services that write the derived topics, with and without their transactions. */
import { buildApps } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { configsOf } from '../../run/plan/settings.ts';
import type { Level } from '../../run/runner/subject.ts';

export const derivedLevel: Level = {
  defaults: { rate: 0, brokers: 1, transactions: 'on' },
  figures: ['takeoverMs'],
  normalize(settings, external) {
    if (external.brokers !== undefined) {
      throw new CommandError('The derived level damages its topics. Unset BROKERS.');
    }
    if (Object.keys(configsOf(settings, 'topic')).length > 0) {
      throw new CommandError('The application creates its own topics. Use --broker instead of --topic.');
    }
    return settings;
  },
  notes: () => [
    'The writer of event-statistics is killed between its output and its offsets. Duplicated records are orders that were counted twice.',
    'The writer of seat-states is paused before its output, until a successor has published newer states. Reordered records are old states that remain the last of their seat.',
  ],
  estimateSeconds: () => 20,
  createSubject(context) {
    let built: Promise<void> | undefined;
    return {
      async prepare(settings) {
        await (built ??= buildApps(context.signal, context.onProgress));
        // Other commands of the lab do not need the HTTP client and NestJS.
        const { DerivedTrial } = await import('./derived-trial.ts');
        return DerivedTrial.start(context, settings);
      },
    };
  },
};
