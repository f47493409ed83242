// @module-tag long
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';

/** Runs a service without controllers in a process of its own. `hooks` are methods of its module. */
async function run(hooks: string, environment: Record<string, string>, onStarted?: (pid: number) => void) {
  const program = `
    import { bootstrapService, Shutdown } from ${JSON.stringify(new URL('../nest.ts', import.meta.url).href)};
    import { serviceFields } from ${JSON.stringify(new URL('../index.ts', import.meta.url).href)};
    import { Dependencies } from '@nestjs/common';
    import { z } from 'zod';
    class AppModule {
      constructor(shutdown) { this.shutdown = shutdown; }
      ${hooks}
    }
    Dependencies(Shutdown)(AppModule);
    await bootstrapService('example', AppModule, z.object(serviceFields(0)));
  `;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    cwd: import.meta.dirname,
    env: {
      PATH: process.env['PATH'],
      BROKERS: 'localhost:9092',
      DATABASE_URL: 'postgres://localhost/seatlog',
      ...environment,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let text = '';
  let hasStarted = false;
  child.stdout.on('data', (chunk: Buffer) => {
    text += chunk.toString('utf8');
    // Only once, because a second signal would end the process immediately.
    if (hasStarted || !text.includes('"started"') || child.pid === undefined) return;
    hasStarted = true;
    onStarted?.(child.pid);
  });
  const [code] = (await once(child, 'close')) as [number | null];
  const lines = text.trim().split('\n');
  return { code, log: lines.map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>) };
}

const closeDatabase = (action: string) =>
  `onApplicationShutdown() { return this.shutdown.step('database', 20, () => ${action}); }`;

const stepsOf = (log: readonly Readonly<Record<string, unknown>>[]) =>
  log.filter(({ step }) => step !== undefined).map(({ step, msg }) => [step, msg]);

describe('a service in a process of its own', () => {
  it('F71: on a signal, becomes unready, closes its resources and then its HTTP server, and exits with 0', async () => {
    const { code, log } = await run(closeDatabase('{}'), {}, (pid) => process.kill(pid, 'SIGTERM'));
    expect(stepsOf(log)).toEqual([
      ['readiness', 'shutdown step done'],
      ['database', 'shutdown step done'],
      ['HTTP', 'shutdown step done'],
    ]);
    expect(code).toBe(0);
  });

  it('exits with 1 if a step of the shutdown takes too long, after the other steps', async () => {
    const { code, log } = await run(closeDatabase('new Promise(() => {})'), {}, (pid) => process.kill(pid, 'SIGTERM'));
    expect(stepsOf(log).slice(1)).toEqual([
      ['database', 'shutdown step failed'],
      ['HTTP', 'shutdown step done'],
    ]);
    expect(code).toBe(1);
  });

  it('exits immediately on a second signal', async () => {
    const { code, log } = await run('onModuleDestroy() { return new Promise(() => {}); }', {}, (pid) => {
      process.kill(pid, 'SIGTERM');
      process.kill(pid, 'SIGINT');
    });
    expect([code, log.at(-1)]).toEqual([1, expect.objectContaining({ msg: 'shutting down' })]);
  });

  it('exits with 78 and names the field if the configuration is invalid', async () => {
    const { code, log } = await run('', { HTTP_PORT: 'wrong' });
    expect([code, log]).toEqual([78, [expect.objectContaining({ fields: ['HTTP_PORT'] })]]);
  });

  it('exits with 1 if it cannot start', async () => {
    const { code, log } = await run(`onModuleInit() { throw new Error('no port'); }`, {});
    expect([code, log.at(-1)]).toEqual([1, expect.objectContaining({ msg: 'could not start' })]);
  });

  it('exits with 1 after an unhandled promise rejection', async () => {
    const reject = `onApplicationBootstrap() { setTimeout(() => void Promise.reject(new Error('consumer failed')), 50); }`;
    const { code, log } = await run(reject, {});
    expect(code).toBe(1);
    expect(log).toContainEqual(expect.objectContaining({ msg: 'unhandled promise rejection' }));
  });

  it('exits when its parent has exited', async () => {
    const parent = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    await once(parent, 'spawn');
    const { code, log } = await run('', { SEATLOG_PARENT_PID: String(parent.pid) }, () => parent.kill('SIGKILL'));
    expect([code, log.at(-1)]).toEqual([1, expect.objectContaining({ msg: 'shut down' })]);
  });
});
