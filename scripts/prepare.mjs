// Builds the `seatlog` package, when npm packs the checkout or installs it from a git URL.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { npmOptions } from './toolchain/packages.mjs';

const root = process.cwd();
const { env } = process;
// Standard output belongs to `npm pack`, which prints the name of the tarball.
const run = (program, args) => execFileSync(program, args, { stdio: ['ignore', 2, 2] });

/**
 * For `npm install -g <git URL>`, npm clones the repository and runs `npm install` there, by mistake also with `-g`.
 * That replaces the package's folder and its dependencies by a link to the clone, which npm then deletes.
 */
function restoreGlobalFolder() {
  const folder = path.join(env.npm_config_global_prefix ?? '', 'lib', 'node_modules', 'seatlog');
  const isLinked = fs.existsSync(folder) && fs.realpathSync(folder) === root;
  if (!isLinked || !path.basename(root).startsWith('git-clone')) return;
  fs.unlinkSync(folder);
  fs.mkdirSync(folder);
  const { dependencies, optionalDependencies } = JSON.parse(fs.readFileSync('package.json', 'utf8'));
  fs.writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ dependencies, optionalDependencies }));
  run('npm', ['install', ...npmOptions(folder), '--no-package-lock']);
}

// npm also runs this script after it has installed the dependencies of a checkout or of its own clone.
if (env.npm_package_resolved !== undefined && env._PACOTE_NO_PREPARE_ === undefined) {
  for (const command of ['build', 'bundle']) run(process.execPath, ['scripts/bootstrap.mjs', command]);
  restoreGlobalFolder();
}
