// Saves the modules that a test file has loaded to the compile cache of Node.js. A worker would only save them at its end,
// so on a fresh clone, each worker would compile the same modules.
import { flushCompileCache } from 'node:module';
import { beforeAll } from 'vitest';

beforeAll(() => flushCompileCache());
