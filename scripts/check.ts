// Checks for daily development: format, lint, types, dependency rules, quick unit tests and repository rules.
import { runSteps, runTool } from './steps.ts';
import { staticChecks } from './static-checks.ts';

const selection = process.argv.slice(2);
const environment = selection.length === 0 ? { TEST_PART: 'quick' } : {};
const hasPassed = await runSteps(staticChecks);
process.exitCode = hasPassed ? await runTool('vitest', ['run', '--project', 'unit', ...selection], environment) : 1;
