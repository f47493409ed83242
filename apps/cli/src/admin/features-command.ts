import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { Admin } from '@seatlog/kafka-client';
import { integer, keyValue, type KeyValue, repeated } from '../arguments.ts';
import type { Context } from '../context.ts';
import { UsageError } from '../failures.ts';

type Updates = Parameters<Admin['updateFeatures']>[0];

const MAX_LEVEL = 32_767;
const DRY_RUN = ['--dry-run', 'validate the change, but do not make it'] as const;
const UNSAFE = ['--unsafe', 'accept a downgrade that can lose data'] as const;

export function addFeaturesCommand(program: CommandUnknownOpts, context: Context): void {
  const features = program.command('features').description("show and change the levels of the cluster's features");
  features
    .command('describe')
    .description('show the supported and the finalized level of each feature')
    .action(async () => {
      const described = await (await context.admin()).describeFeatures();
      const lines = described.map(
        ({ name, minLevel, maxLevel, level, epoch }) =>
          `Feature: ${name}\tSupportedMinVersion: ${minLevel}\tSupportedMaxVersion: ${maxLevel}\t` +
          `FinalizedVersionLevel: ${level}\tEpoch: ${epoch}`,
      );
      await context.result('features.describe', { features: described }, lines);
    });
  features
    .command('upgrade')
    .description('raise levels, after all nodes run the new release')
    .option(
      '--feature <name=level>',
      'a feature and its level (repeatable; default: all, to the highest)',
      featureLevel,
    )
    .option(...DRY_RUN)
    .action(async ({ feature, dryRun = false }) => {
      if (feature !== undefined) return update(context, 'upgrade', feature, dryRun);
      const updates = await (await context.admin()).upgradeFeatures({ validateOnly: dryRun });
      return report(context, 'upgrade', updates, dryRun);
    });
  features
    .command('downgrade')
    .description('lower levels')
    .requiredOption('--feature <name=level>', 'a feature and its level (repeatable)', featureLevel)
    .option(...UNSAFE)
    .option(...DRY_RUN)
    .action(({ feature, unsafe, dryRun = false }) => update(context, 'downgrade', downgrades(feature, unsafe), dryRun));
  features
    .command('disable')
    .description('set levels to 0')
    .requiredOption('--feature <name>', 'a feature (repeatable)', repeated)
    .option(...UNSAFE)
    .option(...DRY_RUN)
    .action(({ feature, unsafe, dryRun = false }) => {
      if (feature.some((name) => name.includes('='))) throw new UsageError('disable takes no level', 'use downgrade');
      const updates = feature.map((name) => ({ name: name.trim(), level: 0 }));
      return update(context, 'disable', downgrades(updates, unsafe), dryRun);
    });
}

function featureLevel(text: string, previous: Updates = []): Updates {
  const [name, level] = keyValue(text)[0] as KeyValue;
  return [...previous, { name, level: integer(0, MAX_LEVEL)(level.trim()) }];
}

function downgrades(updates: Updates, isUnsafe = false): Updates {
  return updates.map((feature) => ({ ...feature, downgrade: isUnsafe ? 'unsafe' : 'safe' }));
}

type Action = 'upgrade' | 'downgrade' | 'disable';

async function update(context: Context, action: Action, updates: Updates, dryRun: boolean): Promise<void> {
  await (await context.admin()).updateFeatures(updates, { validateOnly: dryRun });
  await report(context, action, updates, dryRun);
}

function report(context: Context, action: Action, updates: Updates, dryRun: boolean): Promise<void> {
  const lines = updates.map(
    ({ name, level }) =>
      `${name} ${dryRun ? 'can be' : 'was'} ${action}d${action === 'disable' ? '' : ` to ${level}`}.`,
  );
  return context.result(
    `features.${action}`,
    { features: updates.map(({ name, level }) => ({ name, level })), dryRun },
    lines.length > 0 ? lines : ['All features have their highest level.'],
  );
}
