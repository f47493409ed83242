/** Workspaces export TypeScript sources. A public package contains the compiled code of the private ones that it uses. */
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { root } from '../steps.ts';

export const PUBLIC_PACKAGES = ['@seatlog/kafka-client', '@seatlog/kafka-nest', '@seatlog/kafka-testkit'];

export interface Workspace {
  /** Relative to the root of the repository. */
  readonly folder: string;
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export function readWorkspace(name: string): Workspace {
  const folder = fs.realpathSync(path.join(root, 'node_modules', name));
  const manifest = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8')) as Workspace;
  return { ...manifest, folder: path.relative(root, folder) };
}

export function isPrivate(specifier: string): boolean {
  return specifier.startsWith('@seatlog/') && !PUBLIC_PACKAGES.includes(specifier.split('/', 2).join('/'));
}

/** Returns the source file of a workspace's export, relative to the root. */
export function sourceOf(specifier: string): string {
  return path.relative(root, fileURLToPath(import.meta.resolve(specifier)));
}

export function entryPoints({ folder, exports }: Workspace): string[] {
  return Object.values(exports).map((file) => path.join(folder, file));
}

export function withPrivateDependencies(workspace: Workspace): Workspace[] {
  const direct = Object.keys(workspace.dependencies ?? {}).filter(isPrivate);
  return [workspace, ...direct.map(readWorkspace).flatMap(withPrivateDependencies)];
}

export function publicManifest(workspace: Workspace): object {
  const { name, version, description, license, folder } = workspace;
  const dependencies: Record<string, string> = {};
  const peerDependencies: Record<string, string> = {};
  for (const included of withPrivateDependencies(workspace)) {
    for (const [dependency, locked] of Object.entries(included.dependencies ?? {})) {
      // An application must have only one copy of the client and of NestJS, because their classes are compared.
      if (PUBLIC_PACKAGES.includes(dependency)) peerDependencies[dependency] = `^${readWorkspace(dependency).version}`;
      else if (dependency.startsWith('@nestjs/')) peerDependencies[dependency] = `^${locked}`;
      else if (!isPrivate(dependency)) dependencies[dependency] = `^${locked}`;
    }
  }
  const entries = Object.entries(workspace.exports).map(([subpath, source]) => ({
    subpath,
    types: `./${path.join('types', folder, source.replace(/\.ts$/, ''))}`,
    code: `./dist/${path.basename(source, '.ts')}`,
  }));
  // Node.js (`module-sync`) and bundlers (`module`) get the ES modules for `require` too. An application that uses both
  // `import` and `require` therefore has one copy of each class.
  const exports = entries.map(({ subpath, types, code }) => [
    subpath,
    {
      import: { types: `${types}.d.mts`, default: `${code}.js` },
      require: { types: `${types}.d.ts`, 'module-sync': `${code}.js`, module: `${code}.js`, default: `${code}.cjs` },
    },
  ]);
  const [main, ...others] = entries;
  return {
    name,
    version,
    description,
    license,
    type: 'module',
    engines: { node: '>=26.15' },
    // For tools that do not read `exports`, such as TypeScript with `moduleResolution: node`.
    main: `${main?.code}.cjs`,
    types: `${main?.types}.d.ts`,
    typesVersions: {
      '*': Object.fromEntries(others.map(({ subpath, types }) => [subpath.slice(2), [`${types}.d.ts`]])),
    },
    exports: { ...Object.fromEntries(exports), './package.json': './package.json' },
    dependencies,
    peerDependencies,
    // npm asks the registry for a missing peer unless it is optional, and anyone could publish these names there.
    peerDependenciesMeta: Object.fromEntries(
      PUBLIC_PACKAGES.filter((peer) => peer in peerDependencies).map((peer) => [peer, { optional: true }]),
    ),
  };
}
