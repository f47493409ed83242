/** The storage level: what one broker spends on reading its logs, for consumers or at its start. */
import { CommandError } from '@seatlog/runtime';
import { configsOf, defaultSettings } from '../../run/plan/settings.ts';
import type { Level } from '../../run/runner/subject.ts';
import { startFetchTrial } from './fetch-trial.ts';
import { startRestartTrial } from './restart-trial.ts';

const COMMITS_PER_SECOND = 50_000;

export const storageLevel: Level = {
  defaults: { rate: 0, brokers: 1, seconds: 2 },
  figures: ['cpuMicrosPerMebibyte', 'zeroCopyShare', 'coordinatorReadyMs', 'loadedCommits', 'logMegabytes'],
  normalize(settings, external) {
    if (external.brokers !== undefined)
      throw new CommandError('The storage level starts its own broker. Unset BROKERS.');
    if (Object.keys(configsOf(settings, 'topic')).length > 0) {
      throw new CommandError('The storage level configures its own topic. Use --broker instead of --topic.');
    }
    return settings.task === 'fetch' ? { ...settings, commits: defaultSettings.commits } : settings;
  },
  notes: () => ['All files are in the page cache, so the disk is not measured.'],
  estimateSeconds: ({ task, seconds, commits }) => 3 + (task === 'fetch' ? seconds : 3 + commits / COMMITS_PER_SECOND),
  createSubject: (context) => ({
    prepare: (settings) => (settings.task === 'fetch' ? startFetchTrial : startRestartTrial)(settings, context),
  }),
};
