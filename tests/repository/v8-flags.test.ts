import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';

/**
 * V8 assumes that its flags do not change, and aborts the process if its state contradicts one, as it can with
 * `--memory-reducer-gc-count`. Each of these only affects the next collection. Any other flag belongs on the command line.
 */
const SAFE_AT_RUN_TIME = ["'--heap-growing-percent=30'", "'--no-flush-bytecode'"];

const read = (file: string): string => readFileSync(join(repositoryRoot, file), 'utf8');

it('changes only those flags of V8 in a running process that cannot abort it', () => {
  const files = globSync(
    ['apps/*/src/**/*.ts', 'libs/*/*/src/**/*.ts', 'load-tests/{run,sale,broker,faults}/**/*.ts'],
    {
      cwd: repositoryRoot,
    },
  );
  const flags = files.flatMap((file) => read(file).match(/(?<=setFlagsFromString\()[^)]+/g) ?? []);
  expect(new Set(flags)).toEqual(new Set(SAFE_AT_RUN_TIME));
});

it.each(['docker-compose.yml', 'infra/docker/Dockerfile', 'infra/kubernetes/ticketing/deployments.yaml'])(
  '%s starts the booking API without the memory reducer',
  (file) => {
    expect(read(file)).toMatch(/--no-memory-reducer.*apps\/booking-api\/dist\/main\.js/);
  },
);

it.each(['docker-compose.yml', 'infra/docker/Dockerfile', 'docs/cluster.md'])(
  '%s starts the broker without the memory reducer',
  (file) => {
    expect(read(file)).toMatch(/--no-memory-reducer.*apps\/broker\/src\/main\.ts/);
  },
);
