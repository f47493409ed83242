import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { currentBundles } from './bundles.ts';
import { isCheckout, repositoryRoot } from './repository.ts';

/** The programs other than the services, which a checkout runs without a build. */
const SOURCES: Readonly<Record<string, string>> = {
  seatlog: 'apps/cli/src/main.ts',
  broker: 'apps/broker/src/main.ts',
  'lab-producers': 'load-tests/broker/produce/generator-main.ts',
  'lab-consumers': 'load-tests/broker/produce/consumers-main.ts',
  'lab-buyers': 'load-tests/sale/buyers/generator-main.ts',
  'faulty-writer': 'load-tests/broker/derived-topics/faulty-writer.ts',
  'skip-checksums': 'load-tests/broker/storage/skip-checksums.ts',
};

/** They run as a process or are preloaded into one. The package has a bundle of each, and of each service. */
export const PROGRAMS = Object.keys(SOURCES);

/** Checking all sources takes a tenth of a second, so the programs that start together share one check. */
const RECHECK_MS = 1000;
let latest: { readonly folder: string | null; readonly at: number } = { folder: null, at: -Infinity };

/** `name` is one of `PROGRAMS`, or a folder in apps/. Returns its bundle if that is up to date. */
export function programFile(name: string): string {
  const bundles = bundlesFor(name);
  return bundles === null ? unbundledFile(name) : join(bundles, `${name}.js`);
}

/** An app is compiled if it has a tsconfig.json. */
export function unbundledFile(name: string): string {
  const main = existsSync(join(repositoryRoot, 'apps', name, 'tsconfig.json')) ? 'dist/main.js' : 'src/main.ts';
  return join(repositoryRoot, SOURCES[name] ?? `apps/${name}/${main}`);
}

function bundlesFor(name: string): string | null {
  const ofPackage = join(repositoryRoot, 'dist/seatlog');
  const inTests = process.env['TEST_BUNDLES'];
  if (!isCheckout) return ofPackage;
  if (inTests === 'false') return null;
  // `npm test` has built the bundles of the package. Its command line would behave like an installed one.
  if (inTests === 'true') return name === 'seatlog' ? null : ofPackage;
  if (performance.now() - latest.at > RECHECK_MS) latest = { folder: currentBundles(), at: performance.now() };
  const { folder } = latest;
  return folder !== null && existsSync(join(folder, `${name}.js`)) ? folder : null;
}
