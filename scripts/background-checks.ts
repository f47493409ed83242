// Runs the static checks beside the build and a part of the tests, and prints only those that fail. It is a process of
// its own, because a process cannot raise its priority again.
import { constants, setPriority } from 'node:os';
import { quickChecks, remainingChecks, staticChecks } from './static-checks.ts';
import { runSteps } from './steps.ts';

const [part] = process.argv.slice(2);
// The checks inherit this priority, so they only use the CPU time that the build and waiting tests leave. The quick tests
// leave too little, so the linter would run alone after them.
if (part !== 'quick') setPriority(constants.priority.PRIORITY_LOW);
// The linter checks types in one thread per processor, and the threads repeat each other's work.
process.env['GOMAXPROCS'] = '1';
// The linter and tsc keep most of what they allocate, so frequent garbage collections cost time and free little.
process.env['GOGC'] = '300';
const checks = part === 'quick' ? quickChecks : part === 'rest' ? remainingChecks : staticChecks;
process.exitCode = (await runSteps(checks, { onlyFailures: true })) ? 0 : 1;
