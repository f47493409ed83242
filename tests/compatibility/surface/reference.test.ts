// @module-tag long
import { it } from 'vitest';
import { asyncApiDocument } from './asyncapi.ts';
import { benchmarksPage } from './benchmarks-page.ts';
import { expectGenerated } from './generated-file.ts';
import { composeFile, demoVariables, ignoredByCompose } from './passed-variables.ts';
import { brokerConfigsPage, commandsPage, eventFilePage, variablesPage } from './reference.ts';

it.each([
  ['docs/reference/asyncapi.yaml', asyncApiDocument],
  ['docs/reference/benchmarks.md', benchmarksPage],
  ['docs/reference/broker-configs.md', brokerConfigsPage],
  ['docs/reference/commands.md', commandsPage],
  ['docs/reference/event-file.md', eventFilePage],
  ['docs/reference/variables.md', variablesPage],
  ['apps/demo/src/variables.json', demoVariables],
  ['docker-compose.yml', composeFile],
  ['infra/docker/ignored-variables.env', ignoredByCompose],
])('%s agrees with the code', async (path, generate) => expectGenerated(path, await generate()));
