import { describe, expect, it } from 'vitest';
import { appProgram, startApp } from './start-app.ts';
import { folderOfTest } from './testing.ts';

describe('startApp', () => {
  it('reports how to build an app that has not been built', async () => {
    const dataDirectory = folderOfTest();
    await expect(startApp({ app: 'not-there', dataDirectory, environment: {} })).rejects.toMatchObject({
      code: 'APP_NOT_BUILT',
      problem: expect.stringContaining(appProgram('not-there')),
      hint: 'Run npm run build.',
    });
  });
});
