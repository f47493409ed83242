// Checks the types of one project: `typecheck libs/kafka/client`. The web pages have options of their own. All other
// projects use those in the root's tsconfig.json, so the tsconfig.json of the project is generated.
import fs from 'node:fs';
import path from 'node:path';
import { browserChecks } from './static-checks.ts';
import { root, runSteps, runTool } from './steps.ts';

const [project = ''] = process.argv.slice(2);
const file = path.join(root, '.cache', 'typecheck', project, 'tsconfig.json');
fs.mkdirSync(path.dirname(file), { recursive: true });
fs.writeFileSync(
  file,
  JSON.stringify({ extends: path.join(root, 'tsconfig.json'), include: [path.join(root, project)] }),
);
process.exitCode = await runTool('tsc', ['-p', project === 'apps/web' ? project : file]);
if (project === 'apps/web' && !(await runSteps(browserChecks, { onlyFailures: true }))) process.exitCode = 1;
