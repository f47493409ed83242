import { LocalStackError } from '@seatlog/local-stack';
import { type PlanFacts, type RestoreDialogue, type RestoreOptions, restoreShop } from '@seatlog/recovery/operations';
import { terminalLines } from '@seatlog/runtime';
import { checkExternalServices } from '@seatlog/ticketing-stack';
import type { Context } from '../context.ts';
import { findShop, type Shop } from '../shop-database.ts';
import { confirm } from '../confirm.ts';
import { UsageError } from '../failures.ts';
import { describeHarm, describePlan, summarize } from './plan-text.ts';
import { configuredSecrets } from './shop-secrets.ts';

/** Returns whether `seatlog recover` should follow. */
export async function runRestore(
  context: Context,
  path: string,
  options: RestoreOptions & { readonly data?: string; readonly wait: boolean },
): Promise<boolean> {
  const shop = findShop(context, options.data);
  const { replay } = await restoreInto(context, shop, path, options);
  if (options.check === true) {
    await context.write('The backup can be restored. Nothing has changed.\n');
    return false;
  }
  const hasServers = shop.redisUrl !== undefined && replay.failure === undefined;
  if (options.wait && hasServers && replay.orders.topicId !== null) return true;
  context.note(
    hasServers
      ? 'Start the shop if it is not running. It opens when its services have replayed the log.'
      : 'The services replay the log next. To follow them, also set REDIS_URL and BROKERS, and run `seatlog recover`.',
  );
  return false;
}

export async function restoreInto(
  context: Context,
  shop: Shop,
  path: string,
  options: RestoreOptions,
): Promise<PlanFacts> {
  await checkExternalServices({ databaseUrl: shop.databaseUrl });
  const target = { ...shop, checkBrokers, configuredSecrets: () => configuredSecrets(shop, context.terminal.env) };
  return restoreShop(context, dialogueOn(context), target, path, options);
}

function checkBrokers(brokers: string): Promise<string | null> {
  return checkExternalServices({ brokers }).then(
    () => null,
    (error: Error) => (error instanceof LocalStackError ? error.problem : Promise.reject(error)),
  );
}

function dialogueOn(context: Context): RestoreDialogue {
  return {
    showPlan: (facts, names) => context.write(terminalLines(describePlan(facts, names))),
    showHarm: (harm, isAccepted) => context.write(terminalLines(describeHarm(harm, isAccepted))),
    async confirm() {
      if (context.terminal.stdin.isTTY !== true)
        throw new UsageError('nothing was restored, because nobody can confirm it', 'add --yes');
      await confirm(context, 'Restore it?', 'nothing was restored');
    },
    async showRestored(backup, isMigrated, undoFile) {
      await context.write(`Restored ${summarize(backup)}${isMigrated ? ', and migrated them' : ''}.\n`);
      if (undoFile !== null) await context.write(`To undo this, restore ${undoFile}\n`);
    },
  };
}
