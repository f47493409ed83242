import path from 'node:path';
import { type OutputOptions, rolldown } from 'rolldown';
import { root } from '../steps.ts';
import { entryPoints, isPrivate, type Workspace } from './workspaces.ts';

/** Writes ES modules, and CommonJS for loaders that cannot `require` those, such as Jest's. */
export async function bundle(workspace: Workspace, folder: string): Promise<void> {
  await using built = await rolldown({
    cwd: root,
    input: entryPoints(workspace).map((file) => path.join(root, file)),
    platform: 'node',
    // Rolldown provides the helpers for `using` from @oxc-project/runtime.
    external: (specifier) => /^(?!@oxc-project\/)[@a-z]/.test(specifier) && !isPrivate(specifier),
    // Users' bundlers read these files too, and older ones cannot parse `using`.
    transform: { target: 'es2024' },
    treeshake: { moduleSideEffects: false },
  });
  const output: OutputOptions = {
    dir: folder,
    sourcemap: true,
    sourcemapPathTransform: (source) => path.relative(root, path.resolve(folder, source)),
  };
  await built.write(output);
  await built.write({
    ...output,
    format: 'cjs',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    // The maps of the ES modules already contain the sources.
    sourcemapExcludeSources: true,
  });
}
