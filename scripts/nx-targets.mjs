// Nx plugin that adds the targets `lint`, `typecheck` and `test` to each project, and `serve` to each app that keeps
// running. nx.json defines their inputs.
import path from 'node:path';

export const name = 'project-targets';

/** These apps do their work and exit. */
const COMMANDS = ['apps/cli', 'apps/provision'];

const bootstrap = (command) => ({ command: `node scripts/bootstrap.mjs ${command}` });

function projectAt(root) {
  const isApp = root.startsWith('apps/');
  const serve = bootstrap(root === 'apps/demo' ? 'serve' : `serve ${path.basename(root)}`);
  return {
    projectType: isApp ? 'application' : 'library',
    targets: {
      lint: bootstrap(`oxlint ${root}`),
      typecheck: bootstrap(`typecheck ${root}`),
      // The script `test` of a project replaces this. The projects of a fork may have none.
      test: { ...bootstrap('vitest run --passWithNoTests'), options: { env: { VITEST_FOLDER: root } } },
      ...(isApp && !COMMANDS.includes(root) && { serve: { ...serve, continuous: true } }),
    },
  };
}

export const createNodes = [
  '{apps,benchmarks,libs,load-tests,tests}/**/package.json',
  (manifests) =>
    manifests.map((manifest) => {
      const root = path.posix.dirname(manifest);
      return [manifest, { projects: { [root]: projectAt(root) } }];
    }),
];
