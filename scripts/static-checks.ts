import { capture, type Step, type StepResult, toolPath, toolStep } from './steps.ts';

const sources = ['libs', 'apps', 'load-tests', 'benchmarks', 'tests', 'scripts'];

/** With fewer modules, dependency-cruiser has not found the sources, even if it reports no violations. */
const MIN_MODULES = 150;

/** For a program that ends before V8's last optimising compiler has paid for itself. */
function shortProgram(name: string, file: string, ...parameters: readonly string[]): Step {
  return { name, run: () => capture(process.execPath, ['--max-opt=2', file, ...parameters]) };
}

/** These refuse what the oldest supported browsers lack. Biome has only that one lint rule. */
export const browserChecks: readonly Step[] = [
  shortProgram('scripts in the oldest browsers', 'apps/web/browser-support/main.ts'),
  toolStep('styles in the oldest browsers', 'biome', ['lint', '.']),
];

/** The threads of tsc repeat each other's work, so it gets one. With its cache, it checks only what a change can affect. */
function typeCheck(name: string, project: string): Step {
  const cache = `.cache/typecheck/${project}/tsbuildinfo`;
  return toolStep(name, 'tsc', ['-p', project, '--singleThreaded', '--incremental', '--tsBuildInfoFile', cache]);
}

const lint = toolStep('lint', 'oxlint');

/** The slowest come first, so that none runs alone at the end. */
export const staticChecks: readonly Step[] = [
  { name: 'dependency rules', run: checkDependencies },
  lint,
  typeCheck('types', '.'),
  shortProgram('unused code', toolPath('knip'), '--no-progress'),
  ...browserChecks,
  typeCheck('types of the web pages', 'apps/web'),
  toolStep('format', 'biome', ['format', '.']),
];

/** Those of `npm test`. The linter computes most types anyway, so it reports their errors in less time than tsc needs. */
export const quickChecks: readonly Step[] = [toolStep('lint and types', 'oxlint', ['--type-check'])];

/** Those of `npm run test:rest`. */
export const remainingChecks: readonly Step[] = staticChecks.filter((step) => step !== lint);

interface CruiseResult {
  readonly summary: {
    readonly totalCruised: number;
    readonly violations: readonly {
      readonly from: string;
      readonly to: string;
      readonly rule: { readonly name: string };
    }[];
  };
}

async function checkDependencies(): Promise<StepResult> {
  const result = await capture(toolPath('depcruise'), [
    '--config',
    '.dependency-cruiser.mjs',
    '--output-type',
    'json',
    ...sources,
  ]);
  if (result.stdout === '') return { hasPassed: false, output: result.output };
  const { violations, totalCruised } = (JSON.parse(result.stdout) as CruiseResult).summary;
  const lines = violations.map(({ rule, from, to }) => `${rule.name}: ${from} -> ${to}\n`);
  lines.push(`${totalCruised} modules checked\n`);
  const hasSources = totalCruised >= MIN_MODULES;
  if (!hasSources) lines.push(`Expected at least ${MIN_MODULES} modules; the dependency rules were not checked.\n`);
  return { hasPassed: hasSources && violations.length === 0, output: lines.join('') };
}
