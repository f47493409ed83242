import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import path from 'node:path';

export const root = path.resolve(import.meta.dirname, '..');

const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

export interface StepResult {
  readonly hasPassed: boolean;
  readonly output: string;
}

interface Captured extends StepResult {
  readonly stdout: string;
}

export interface Step {
  readonly name: string;
  readonly run: () => Promise<StepResult>;
}

export const toolPath = (tool: string): string => path.join(root, 'node_modules', '.bin', tool);

/** Resolves with the exit code. */
export async function runTool(
  tool: string,
  parameters: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<number> {
  const child = spawn(toolPath(tool), parameters, {
    cwd: root,
    stdio: 'inherit',
    env: { ...process.env, ...environment },
  });
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}

/** Runs a program without a terminal, and collects what it prints. */
export function capture(program: string, parameters: readonly string[]): Promise<Captured> {
  return new Promise((resolve) => {
    execFile(program, parameters, { cwd: root, maxBuffer: MAX_OUTPUT_BYTES }, (error, stdout, stderr) => {
      // A program that could not start has printed nothing.
      resolve({ hasPassed: error === null, stdout, output: stdout + stderr || (error?.message ?? '') });
    });
  });
}

export function toolStep(name: string, tool: string, parameters: readonly string[] = []): Step {
  return { name, run: () => capture(toolPath(tool), parameters) };
}

/** Runs one step per core at a time, and prints the output of those that fail. Returns whether all have passed. */
export async function runSteps(steps: readonly Step[], { onlyFailures = false } = {}): Promise<boolean> {
  const waiting = steps.values();
  const failed: string[] = [];
  const work = async (): Promise<void> => {
    for (const { name, run } of waiting) {
      const started = performance.now();
      const { hasPassed, output } = await run();
      if (!hasPassed) failed.push(name);
      else if (onlyFailures) continue;
      const seconds = ((performance.now() - started) / 1000).toFixed(1);
      process.stdout.write(
        hasPassed ? `${name}: passed (${seconds} s)\n` : `\n— ${name}\n${output}${name}: failed (${seconds} s)\n`,
      );
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  if (failed.length > 0) process.stdout.write(`\nFailed: ${failed.join(', ')}\n`);
  return failed.length === 0;
}
