import { setTimeout } from 'node:timers/promises';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import { seconds } from '../arguments.ts';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';
import { checkBackups } from './backup-checks.ts';
import { checkCluster, type Finding } from './cluster-checks.ts';

const NOTES = `
With PUBLIC_SHOP=true or DATABASE_URL, it also runs the checks of a public shop, and tries
the stores, the keys of the payment provider and the mail server. Give it the variables of all services.
It visits a public shop at SHOP_URL, and checks the age of the daily backups in BACKUP_FOLDER.
For that shop, or for the demo of these brokers, it names stuck work, dead letters and a lost database.
It names each event file that differs from its event: those in EVENTS_FOLDER, or else those of the demo's --event.
It names each broker, store and service whose clock is off by more than 2 s.`;
const MARKS = { ok: '✓', warning: '!', failed: '✗' } as const;
const RETRY_INTERVAL_MS = 1000;

const isHealthy = (findings: readonly Finding[]): boolean => findings.every(({ status }) => status !== 'failed');

export function addDoctorCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('doctor')
    .description('check connections, advertised listeners, replicas, disks, and a public shop')
    .option('--wait <seconds>', 'repeat the checks until the cluster is healthy, at most for this time', seconds(), 0)
    .addHelpText('after', NOTES)
    .action(async ({ wait }) => {
      const deadline = performance.now() + wait * 1000;
      let findings = await checkCluster(context);
      while (!isHealthy(findings) && performance.now() < deadline) {
        await setTimeout(RETRY_INTERVAL_MS, undefined, { signal: context.terminal.signal });
        findings = await checkCluster(context);
      }
      const isClusterHealthy = isHealthy(findings);
      const { checkShop } = await import('./shop-checks.ts');
      findings.push(...(await abortable(checkShop(context.terminal.env), context.terminal.signal)));
      const { checkLostDatabase } = await import('./database-checks.ts');
      const ofDatabase = isClusterHealthy ? await abortable(checkLostDatabase(context), context.terminal.signal) : [];
      const { checkWork } = await import('./work-checks.ts');
      const ofWork = await abortable(checkWork(context, isClusterHealthy), context.terminal.signal);
      const { checkClocks } = await import('./clock-checks.ts');
      const ofClocks = await abortable(checkClocks(context, isClusterHealthy), context.terminal.signal);
      const { checkAddress } = await import('./address-checks.ts');
      const ofAddress = await abortable(checkAddress(context.terminal.env), context.terminal.signal);
      const ofBackups = checkBackups(context.terminal.env['BACKUP_FOLDER'], Date.now());
      const { checkEventFiles } = await import('./event-file-checks.ts');
      const ofFiles = await abortable(checkEventFiles(context), context.terminal.signal);
      findings.push(...ofDatabase, ...ofFiles, ...ofWork, ...ofClocks, ...ofAddress, ...ofBackups);
      const healthy = isHealthy(findings);
      const lines = findings.flatMap(({ status, message, hint }) => [
        `${MARKS[status]} ${message}`,
        ...(hint ? [`  hint: ${hint}`] : []),
      ]);
      await context.result('doctor', { healthy, findings }, lines);
      if (!isClusterHealthy)
        throw new OperationError('the cluster is not healthy', 'if it is still starting, add --wait 60');
      if (!isHealthy(ofDatabase)) throw new OperationError('the database is lost', 'follow the hints above');
      if (!isHealthy(ofWork)) throw new OperationError('work of the shop is stuck', 'follow the hints above');
      if (!isHealthy(ofClocks)) throw new OperationError('a clock of the shop is wrong', 'follow the hints above');
      if (!isHealthy(ofAddress)) throw new OperationError('buyers cannot reach the shop', 'follow the hints above');
      if (!isHealthy(ofBackups)) throw new OperationError('the daily backups are failing', 'follow the hints above');
      if (!healthy) throw new OperationError('the shop is not ready for the public', 'follow the hints above');
    });
}
