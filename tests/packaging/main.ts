/** `npm run deployment`: tests docker-compose.yml on Docker, or the manifests on Kubernetes. The exit code is 0 or 1. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { layoutDirectory, print, runCommand, wipeDataDirectory } from '@seatlog/local-stack';
import { abortable, CommandError } from '@seatlog/runtime';
import { ComposeProject, PROJECT } from './compose-project.ts';
import { STEPS } from './compose-steps.ts';
import { checkKubernetes } from './kubernetes-check.ts';
import { sell } from './smoke-sale.ts';

const HELP = `npm run deployment -- check [step...] | sell | kubernetes --context <name>

  check    build the images, start the project ${PROJECT} on free ports, run these steps (default: all), and remove it
${Object.entries(STEPS)
  .map(([name, { description }]) => `             ${name.padEnd(9)}${description}`)
  .join('\n')}
  sell     run the smoke sale on a new, running Compose project, which needs empty volumes, the overlay
           infra/docker/published-stores.yml, and WAITING_ROOM=off MAX_HELD_SEATS_PER_ADDRESS=0 MAX_SEATS_PER_SESSION=0;
           set POSTGRES_PASSWORD and REDIS_PASSWORD as that overlay says
  kubernetes
           start infra/kubernetes/trial in a new namespace of this context, buy seats, upgrade it under load, audit it,
           and delete the namespace; the cluster needs the images of this checkout and seven volumes
`;

/** Standard output has only the smoke sale, which ends with its result. */
const note = (line: string): void => void process.stderr.write(`${line}\n`);
const hasDocker = (): boolean => spawnSync('docker', ['info'], { stdio: 'ignore' }).status === 0;

async function timed(description: string, action: () => Promise<unknown>): Promise<void> {
  const startedAt = performance.now();
  note(`… ${description}`);
  await action();
  note(`✓ after ${Math.round((performance.now() - startedAt) / 1000)} s`);
}

async function check(names: readonly string[], folder: string, signal: AbortSignal): Promise<boolean> {
  const steps = Object.entries(STEPS).filter(([name]) => names.length === 0 || names.includes(name));
  if (!hasDocker()) throw new CommandError('`docker info` fails. Install Docker 25 or later, and start it.');
  const project = await ComposeProject.create(signal);
  try {
    await project.wipe();
    await timed('building the images', () => project.run(['build']));
    if (steps.some(([, { startsAnew }]) => !startsAnew)) await timed('`up --wait` on new volumes', () => project.up());
    for (const [name, step] of steps) {
      if (step.startsAnew) await project.wipe();
      mkdirSync(join(folder, name));
      await timed(`${name}: ${step.description}`, () => abortable(step.run(project, join(folder, name)), signal));
    }
    return true;
  } catch (error) {
    writeFileSync(join(folder, 'compose.log'), await project.run(['logs', '--no-color']).catch(String));
    throw error;
  } finally {
    await project.wipe();
  }
}

await runCommand(async (signal) => {
  const { values, positionals } = parseArgs({
    options: { help: { type: 'boolean', short: 'h' }, context: { type: 'string' } },
    allowPositionals: true,
  });
  if (values.help === true) {
    print(HELP);
    return 0;
  }
  const [action = '', ...names] = positionals;
  const { context = '' } = values;
  const actions: Readonly<Record<string, (folder: string) => Promise<boolean>>> = {
    check: (folder) => check(names, folder, signal),
    kubernetes: (folder) => checkKubernetes(context, folder, timed, signal),
    sell: (folder) => abortable(sell(process.env, folder), signal),
  };
  const areSteps = names.every((name) => action === 'check' && Object.hasOwn(STEPS, name));
  if (!Object.hasOwn(actions, action) || !areSteps || (action === 'kubernetes') !== (context !== ''))
    throw new CommandError(HELP);
  mkdirSync(layoutDirectory('deployment'), { recursive: true });
  const folder = mkdtempSync(join(layoutDirectory('deployment'), `${action}-`));
  let isOk = false;
  try {
    isOk = (await actions[action]?.(folder)) === true;
    return isOk ? 0 : 1;
  } finally {
    if (isOk) wipeDataDirectory(folder);
    else note(`Logs and data are in ${folder}`);
  }
});
