/** Gives the engine its levels and its reports, which it does not import itself. */
import type { Matrix } from './engine/plan/matrix.ts';
import type { Plan } from './engine/plan/plan.ts';
import type { RunFolder } from './engine/run-folder/run-folder.ts';
import { planRunOn } from './engine/runner/plan-run.ts';
import { executeRun, type RunOptions } from './engine/runner/run-lab.ts';
import { levelOf } from './levels/levels.ts';
import { writeReports } from './report/render-report.ts';

/** Without a `level`, the run measures the level that its plan names. */
export type LabOptions = Omit<RunOptions, 'level' | 'writeReports'> & Partial<Pick<RunOptions, 'level'>>;

export function planRun(matrix: Matrix, origin: Pick<Plan, 'name' | 'command'>): Plan {
  return planRunOn(levelOf(matrix.level), matrix, origin);
}

/** Returns the exit code. */
export function runLab(folder: RunFolder, options: LabOptions): Promise<number> {
  return executeRun(folder, { ...options, level: options.level ?? levelOf(folder.read().plan.level), writeReports });
}
