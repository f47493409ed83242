import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CommandProcess } from './command-process.ts';
import { processStartTime } from './process-identity.ts';
import { folderOfTest } from './testing.ts';
import { until } from './until.ts';

/** Its child ignores SIGTERM, and is not the process that the shell waits for. */
const FORKING = `sh -c 'trap "" TERM; echo $$ > child; exec sleep 600' & until [ -e exit ]; do sleep 0.1; done; exit 7`;

async function start(commandLine: string) {
  const dataDirectory = folderOfTest();
  const command = await new CommandProcess({
    name: 'api',
    commandLine,
    environment: process.env,
    dataDirectory,
  }).start();
  onTestFinished(() => void command.kill());
  const child = await until('the child runs', () => Number(readFileSync(join(dataDirectory, 'child'), 'utf8')) || null);
  const childEnded = () => until('the child has ended', () => processStartTime(child) === undefined);
  return { command, child, childEnded };
}

it.each(['kill', 'stop'] as const)('%s ends the children of a command', async (how) => {
  const { command, childEnded } = await start(FORKING);
  await command[how]();
  expect(await childEnded()).toBe(true);
});

it.each(['kill', 'stop'] as const)('a pause and a %s reach a child in a process group of its own', async (how) => {
  const script = `const { pid } = child_process.spawn('sleep', ['600'], { detached: true }); fs.writeFileSync('child', String(pid))`;
  const { command, child, childEnded } = await start(`node -e "${script}"`);
  command.kill('SIGSTOP');
  await until('the child stands still', () =>
    String(execFileSync('ps', ['-o', 'stat=', '-p', String(child)])).includes('T'),
  );
  await command[how]();
  expect(await childEnded()).toBe(true);
});

it('has the exit code of its command, whose children end with it', async () => {
  const { command, childEnded } = await start(FORKING.replace('[ -e exit ]', '[ -s child ]'));
  expect([await command.exited, await childEnded()]).toEqual([{ code: 7, signal: null }, true]);
});
