// Nx plugin that adds the targets `lint`, `typecheck` and `test` to each project, and `serve` to each Nest app.
// nx.json defines their inputs.
import { readFileSync } from 'node:fs';
import path from 'node:path';

export const name = 'project-targets';

function isNestApp(root, workspaceRoot) {
  const { dependencies = {} } = JSON.parse(readFileSync(path.join(workspaceRoot, root, 'package.json'), 'utf8'));
  return root.startsWith('apps/') && '@nestjs/common' in dependencies;
}

function targetsOf(root, workspaceRoot) {
  const bootstrap = (command) => ({ command: `node scripts/bootstrap.mjs ${command}` });
  return {
    lint: bootstrap(`oxlint ${root}`),
    typecheck: bootstrap(`typecheck ${root}`),
    test: bootstrap(`vitest run --project unit --passWithNoTests ${root}/`),
    ...(isNestApp(root, workspaceRoot) && {
      serve: { ...bootstrap(`serve ${path.basename(root)}`), continuous: true },
    }),
  };
}

export const createNodes = [
  '{apps,benchmarks,libs,load-tests,tests}/**/package.json',
  (manifests, _options, { workspaceRoot }) =>
    manifests.map((manifest) => {
      const root = path.posix.dirname(manifest);
      return [manifest, { projects: { [root]: { targets: targetsOf(root, workspaceRoot) } } }];
    }),
];
