// Nx plugin that adds the targets `lint`, `typecheck` and `test` to each project, and `serve` to each app that keeps
// running. nx.json defines their inputs.
import { readdirSync } from 'node:fs';
import path from 'node:path';

export const name = 'project-targets';

/** These apps do their work and exit. */
const COMMANDS = ['apps/cli', 'apps/provision'];

const bootstrap = (command) => ({ command: `node scripts/bootstrap.mjs ${command}` });

function testTarget(root, workspaceRoot) {
  const hasTests = readdirSync(path.join(workspaceRoot, root), { recursive: true }).some((file) =>
    file.endsWith('.test.ts'),
  );
  return {
    ...bootstrap(`vitest run --project unit${hasTests ? '' : ' --passWithNoTests'}`),
    // As an argument, the folder would select all of its tests in addition to a file that the user names.
    options: { env: { VITEST_FOLDER: root === 'tests' ? 'tests/repository' : root } },
  };
}

function projectAt(root, workspaceRoot) {
  const isApp = root.startsWith('apps/');
  const serve = bootstrap(root === 'apps/demo' ? 'serve' : `serve ${path.basename(root)}`);
  return {
    projectType: isApp ? 'application' : 'library',
    targets: {
      lint: bootstrap(`oxlint ${root}`),
      typecheck: bootstrap(`typecheck ${root}`),
      test: testTarget(root, workspaceRoot),
      ...(isApp && !COMMANDS.includes(root) && { serve: { ...serve, continuous: true } }),
    },
  };
}

export const createNodes = [
  '{apps,benchmarks,libs,load-tests,tests}/**/package.json',
  (manifests, _options, { workspaceRoot }) =>
    manifests.map((manifest) => {
      const root = path.posix.dirname(manifest);
      return [manifest, { projects: { [root]: projectAt(root, workspaceRoot) } }];
    }),
];
