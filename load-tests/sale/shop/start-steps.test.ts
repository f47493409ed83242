import { CommandProcess } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import type { SubjectContext } from '../../run/runner/subject.ts';
import { StartSteps } from './start-steps.ts';

it('L30 stops waiting for a command that is idle', async () => {
  const folder = folderOfTest();
  const specification = { environment: process.env, dataDirectory: folder, workingDirectory: folder };
  const setUp = await new CommandProcess({ ...specification, name: 'set-up', commandLine: 'sleep 600' }).start();
  onTestFinished(async () => void (await setUp.stop()));
  const steps = new StartSteps({ plan: {} } as SubjectContext, 1000);
  await expect(steps.wait('set-up to exit', setUp.exited, [setUp])).rejects.toThrow(/waited \d+ s for set-up to exit/);
});
