// Builds the apps that use decorators, because Node.js cannot run those directly. Nx caches the result, so that a
// second run takes about a second.
//
// With `--noResolve`, tsc compiles an app without reading its libraries, which is several times as fast. The booking API
// and the console do not use it, because the metadata of their routes' parameters needs types from those libraries.
import { runTool } from './steps.ts';

process.exitCode = await runTool('nx', [
  'run-many',
  '--targets=build',
  '--output-style=stream',
  ...process.argv.slice(2),
]);
