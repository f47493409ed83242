// The version in the root's package.json is the one of this checkout. Everything else that names it must follow, or an
// upgrade would run the images of the previous release.
import { globSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readText, repository } from './compose-file.ts';

const { version, workspaces } = JSON.parse(readText('package.json')) as { version: string; workspaces: string[] };

const versionsIn = (file: string, pattern: RegExp) => [...readText(file).matchAll(pattern)].map(([, found]) => found);

it('is the version of every workspace, also in the lock file', () => {
  const { packages } = JSON.parse(readText('package-lock.json'));
  const manifests = globSync(
    workspaces.map((pattern) => `${pattern}/package.json`),
    { cwd: repository },
  );
  expect(manifests).toContain('apps/cli/package.json');
  for (const file of ['package.json', ...manifests]) {
    const locked = packages[file.replace(/\/?package\.json$/, '')];
    expect([file, JSON.parse(readText(file)).version, locked?.version]).toEqual([file, version, version]);
  }
});

it.for([
  'docker-compose.yml',
  'infra/kubernetes/kustomization.yaml',
  'infra/kubernetes/public/kustomization.yaml',
  'infra/kubernetes/trial/kustomization.yaml',
  'infra/kubernetes/ticketing/exceptions.patch.yaml',
  'infra/kubernetes/ticketing/tools.yaml',
  'docs/kubernetes.md',
  'README.md',
  'examples/nest-starter/compose.seatlog.yml',
  'libs/kafka/client/README.md',
  'libs/kafka/nest/README.md',
  'libs/kafka/testkit/README.md',
  'libs/kafka/client/src/network/broker-connection.ts',
])('is the version of the images and packages in %s', (file) => {
  const named = versionsIn(file, /(?:seatlog[a-z-]*[-:]|newTag: |clientSoftwareVersion: ')(\d+\.\d+\.\d+)/g);
  expect(new Set(named)).toEqual(new Set([version]));
});

it.for([
  ['CHANGELOG.md', /^## (\d+\.\d+\.\d+) /gm],
  ['docs/reference/upgrading.md', /^\| (\d+\.\d+\.\d+) \|/gm],
] as const)('is the latest version in %s, and no earlier release has it', ([file, pattern]) => {
  const [latest, ...earlier] = versionsIn(file, pattern);
  expect(latest).toBe(version);
  expect(earlier).not.toContain(version);
});
