import { describe, expect, it } from 'vitest';
import { programFile } from './programs.ts';
import { startApp } from './start-app.ts';
import { folderOfTest } from './testing.ts';

describe('startApp', () => {
  it('reports how to build an app that has not been built', async () => {
    const dataDirectory = folderOfTest();
    await expect(startApp({ app: 'not-there', dataDirectory, environment: {} })).rejects.toMatchObject({
      code: 'APP_NOT_BUILT',
      problem: expect.stringContaining(programFile('not-there')),
      hint: 'Run npm run build.',
    });
  });
});
