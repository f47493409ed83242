/**
 * Bundles the programs of the `seatlog` package into dist/seatlog, from the built apps. JavaScript dependencies are
 * included, which fixes their versions and saves each process the loading of hundreds of files. The `dependencies` of
 * the root manifest are the packages with native code. Its `files` list the data files.
 * The package contains no build tools, tests or benchmarks, and must write nothing into its own folder.
 */
import fs from 'node:fs';
import path from 'node:path';
import { shopServices } from '@seatlog/contracts';
import { PROGRAMS, unbundledFile } from '@seatlog/local-stack';
import { build, type Plugin } from 'rolldown';
import { root } from '../steps.ts';
import { copySwaggerUi, keepLocations, programOptions, THREADS } from './program-bundles.ts';

/** A checkout names another folder for the bundles that it starts itself. */
const FOLDER = process.argv[2] ?? path.join(root, 'dist', 'seatlog');

const collectLicenses: Plugin = {
  name: 'collect-licenses',
  generateBundle() {
    const folders = [...this.getModuleIds()].flatMap((id) => /^\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []);
    const source = [...new Set(folders)].toSorted().map(licenseOf).join('\n\n');
    this.emitFile({ type: 'asset', fileName: 'THIRD-PARTY-LICENSES.txt', source });
  },
};

function licenseOf(folder: string): string {
  const read = (file: string): string => fs.readFileSync(path.join(folder, file), 'utf8');
  const { name, version, license } = JSON.parse(read('package.json')) as Record<string, string>;
  const files = fs.readdirSync(folder).filter((file) => /^(licen[cs]e|notice)([.-]|$)/i.test(file));
  return [`===== ${name} ${version} (${license}) =====`, ...files.map(read)].join('\n\n');
}

const programs = [...shopServices.map(({ name }) => name), ...PROGRAMS];
await build({
  ...programOptions,
  input: {
    ...Object.fromEntries(programs.map((name) => [name, unbundledFile(name)])),
    ...Object.assign({}, ...Object.values(THREADS)),
  },
  plugins: [keepLocations(FOLDER), copySwaggerUi, collectLicenses],
  // NestJS and the error classes use the names of classes.
  output: { dir: FOLDER, cleanDir: true, keepNames: true, comments: { jsdoc: false } },
});
