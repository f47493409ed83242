import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { describe, expect, it } from 'vitest';
import { LocalStackError } from './local-stack-error.ts';
import { failureText } from './run-command.ts';
import { CommandError } from '@seatlog/runtime';

function errorOf(action: () => unknown): unknown {
  try {
    return action();
  } catch (error) {
    return error;
  }
}

describe('the text of an error that ended a command', () => {
  it.each([
    new CommandError('Unknown scenario.'),
    new LocalStackError('PORT_IN_USE', 'Port 9092 is taken', { hint: 'Stop the process that uses it.' }),
    errorOf(() => parseArgs({ args: ['--unknown'], options: {} })),
  ])('is only the message for an expected error: %s', (error) => {
    expect(failureText(error)).toBe((error as Error).message);
  });

  it('includes the stack trace for a bug', () => {
    const bug = new TypeError('x is not a function');
    expect(failureText(bug)).toBe(bug.stack);
    expect(failureText('why')).toBe('why');
  });
});

describe('a command', () => {
  async function run(main: string, signal?: NodeJS.Signals) {
    const program = `
      import { runCommand } from ${JSON.stringify(join(import.meta.dirname, 'run-command.ts'))};
      await runCommand(${main}, 2);`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: 'pipe' });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        output += String(chunk);
        if (signal !== undefined && output === 'started') child.kill(signal);
      });
    }
    const code = await new Promise((resolve) => child.once('close', resolve));
    return { code, output };
  }

  it('exits with its result, or with the failure code', async () => {
    expect(await run('async () => 5')).toEqual({ code: 5, output: '' });
    expect(await run('async () => { throw new Error("a bug") }')).toMatchObject({ code: 2 });
  });

  it('finishes its work if one signal arrives twice, and the readers of its output have gone', async () => {
    const program = `
      import { once } from 'node:events';
      import { runCommand } from ${JSON.stringify(join(import.meta.dirname, 'run-command.ts'))};
      await runCommand(async (signal) => {
        setInterval(() => {}, 1000);
        signal.addEventListener('abort', () => process.kill(process.pid, 'SIGINT'));
        process.stdout.write('started');
        await once(signal, 'abort');
        await once(process, 'SIGINT');
        for (const stream of [process.stdout, process.stderr]) await new Promise((done) => stream.write('x', done));
        await new Promise(setImmediate);
        return 7;
      });`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: 'pipe' });
    await once(child.stdout, 'data');
    await Promise.all([child.stdout, child.stderr].map((stream) => once(stream.destroy(), 'close')));
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([7, null]);
  });

  it('prints no stack trace if it is stopped before it has finished', async () => {
    const main = `(signal) => new Promise((_, reject) => {
      setInterval(() => {}, 1000);
      signal.addEventListener('abort', () => reject(new Error('aborted')));
      process.stdout.write('started');
    })`;
    const { code, output } = await run(main, 'SIGINT');
    expect(code).toBe(2);
    expect(output).toMatch(/^started\nStopping \(SIGINT\)\..*\n\nStopped\.\n$/);
  });
});
