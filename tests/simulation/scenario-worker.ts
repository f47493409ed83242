import { endWithParent } from './end-with-parent.ts';
import type { SimulationLibrary } from './libraries.ts';
import type { Library } from './scenarios/scenario.ts';
import { scenarios } from './scenarios/scenarios.ts';

endWithParent();
const [library = '@seatlog/simulation', name = ''] = process.argv.slice(2);
const loaded = (await import(library)) as Library & SimulationLibrary;
const scenario = scenarios[name];
const run = loaded.scenarioNamed?.(name) ?? (scenario && (async () => scenario.run(loaded)));
if (run === undefined) throw new Error(`Unknown scenario ${name}.`);
try {
  await run();
} catch (error) {
  process.stdout.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
