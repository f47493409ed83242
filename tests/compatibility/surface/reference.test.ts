// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { asyncApiDocument } from './asyncapi.ts';
import { benchmarksPage } from './benchmarks-page.ts';
import { composeFile, demoVariables, ignoredByCompose } from './passed-variables.ts';
import {
  brokerConfigsPage,
  commandsPage,
  eventFilePage,
  routesPage,
  UPDATE_REFERENCE,
  variablesPage,
} from './reference.ts';

it.each([
  ['docs/reference/asyncapi.yaml', asyncApiDocument],
  ['docs/reference/benchmarks.md', benchmarksPage],
  ['docs/reference/broker-configs.md', brokerConfigsPage],
  ['docs/reference/commands.md', commandsPage],
  ['docs/reference/event-file.md', eventFilePage],
  ['docs/reference/routes.md', routesPage],
  ['docs/reference/variables.md', variablesPage],
  ['apps/demo/src/variables.json', demoVariables],
  ['docker-compose.yml', composeFile],
  ['infra/docker/ignored-variables.env', ignoredByCompose],
])('%s agrees with the code', async (path, generate) => {
  const [file, text] = [join(repositoryRoot, path), await generate()];
  if (process.env['UPDATE_SURFACE'] === 'true') writeFileSync(file, text);
  expect(readFileSync(file, 'utf8'), `Update it with ${UPDATE_REFERENCE}`).toBe(text);
});
