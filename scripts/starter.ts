// Copies the NestJS starter into a new folder, with Seatlog and its libraries as tarballs: `npm run starter -- <folder>`.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { root } from './steps.ts';

const STARTER = path.join(root, 'examples', 'nest-starter');
const LOCAL_FILES = new Set(['dist', 'node_modules', 'vendor', '.env', '.data']);

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

const [folder, ...others] = process.argv.slice(2);
if (folder === undefined || folder.startsWith('-') || others.length > 0)
  refuse('Usage: npm run starter -- <new folder>');
const destination = path.resolve(process.env['INIT_CWD'] ?? '.', folder);
const existing = fs.statSync(destination, { throwIfNoEntry: false });
if (existing !== undefined && (!existing.isDirectory() || fs.readdirSync(destination).length > 0)) {
  refuse(`${destination} exists already. Name a new or an empty folder.`);
}

const vendor = path.join(destination, 'vendor');
const packed = execFileSync(process.execPath, [path.join(root, 'scripts', 'pack.ts'), vendor], { encoding: 'utf8' });
// `npm test` has built the programs, and other tests are running them.
if (process.env['TEST_BUNDLES'] !== 'true')
  for (const command of ['build', 'bundle'])
    execFileSync(process.execPath, [path.join(root, 'scripts', 'bootstrap.mjs'), command], { stdio: ['ignore', 2, 2] });
const seatlog = execFileSync('npm', ['pack', '--ignore-scripts', '--silent', root], { cwd: vendor, encoding: 'utf8' });
// The starter's package.json names the tarballs without their version.
for (const tarball of [...packed.trim().split('\n'), path.join(vendor, seatlog.trim())])
  fs.renameSync(tarball, tarball.replace(/-\d[^/]*\.tgz$/, '.tgz'));
for (const name of fs.readdirSync(STARTER).filter((one) => !LOCAL_FILES.has(one))) {
  fs.cpSync(path.join(STARTER, name), path.join(destination, name), { recursive: true });
}

console.log(`Copied the starter to ${destination}. In that folder, read README.md, and run:

  npm install
  npm run study
  docker compose up --wait postgres redis
  npm test`);
