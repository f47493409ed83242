/** The HTTP API of the lab. `@seatlog/view-contracts` describes the responses. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { ControlError } from './control-server.ts';
import { commandLine } from '../engine/plan/command-line.ts';
import { listExperiments } from '../engine/plan/experiments.ts';
import { parseMatrix } from '../engine/plan/matrix.ts';
import type { Plan } from '../engine/plan/plan.ts';
import { renderReport } from '../report/render-report.ts';
import { listRuns, type RunFolder } from '../engine/run-folder/run-folder.ts';
import { planRun } from '../lab.ts';
import { summarizeRun } from '../engine/statistics/summarize-run.ts';
import { describeCatalogue } from './describe-catalogue.ts';
import { describePlan, describeRun } from './describe-run.ts';
import { RunLauncher, type Suspendable } from './run-launcher.ts';

const MAX_LISTED_RUNS = 30;
const MATRIX_FILE = 'matrix.json';

const matrixSchema = z.record(z.string(), z.unknown());
const startQuerySchema = z.object({ experiment: z.string().optional(), dryRun: z.stringbool().default(false) });

type RunRequest = FastifyRequest<{ Params: { id: string } }>;

/** `demo` is suspended during runs that are started through these routes. */
export function addLabRoutes(routes: FastifyInstance, demo: Suspendable | null = null): void {
  const launcher = new RunLauncher(demo);
  routes.addHook('onClose', () => launcher.close());

  routes.get('/lab/experiments', () => ({ ...describeCatalogue(), stopsDemo: demo !== null }));
  routes.get('/lab/runs', () =>
    listRuns()
      .slice(0, MAX_LISTED_RUNS)
      .map((folder) => ({ ...describePlan(folder.plan()), state: launcher.stateOf(folder) })),
  );
  routes.post('/lab/runs', ({ body, query }, reply) => {
    const { experiment, dryRun } = startQuerySchema.parse(query);
    const { plan, matrix } = planOf(experiment, matrixSchema.parse(body));
    if (dryRun) return describePlan(plan);
    const folder = launcher.start(plan);
    folder.write(MATRIX_FILE, JSON.stringify(matrix));
    return reply.code(201).send(describePlan(folder.plan()));
  });
  routes.get('/lab/runs/:id', ({ params }: RunRequest) => {
    const folder = runOf(params.id);
    return describeRun(folder, launcher.stateOf(folder));
  });
  routes.post('/lab/runs/:id/stop', ({ params }: RunRequest, reply) => {
    launcher.stop(runOf(params.id));
    return reply.code(202).send({});
  });
  routes.get('/lab/runs/:id/report', async ({ params }: RunRequest, reply) => {
    const run = runOf(params.id).read();
    if (run.attempts.length === 0) throw new ControlError(404, 'This run has not finished an attempt.');
    const files = await renderReport(summarizeRun(run), 'html');
    return reply.type('text/html; charset=utf-8').send(files['report.html']);
  });
}

/** Unlike `findRun`, this accepts no paths. */
function runOf(id: string): RunFolder {
  const folder = listRuns().find((run) => run.id === id);
  if (folder === undefined) throw new ControlError(404, `There is no run ${id}.`);
  return folder;
}

function planOf(experiment: string | undefined, overrides: Record<string, unknown>): { plan: Plan; matrix: object } {
  const file = listExperiments().find(({ name }) => name === experiment);
  if (experiment !== undefined && file === undefined)
    throw new ControlError(404, `There is no experiment ${experiment}.`);
  const parsed = parseMatrix(file?.matrix ?? {}, overrides);
  const matrix = {
    ...file?.matrix,
    ...overrides,
    ...(file?.matrix['baseline'] !== undefined && { baseline: parsed.baseline }),
  };
  // Maps such as `thresholds` can only be written in a file. The run folder has a copy.
  const needsFile = Object.values(overrides)
    .flat()
    .some((value) => typeof value === 'object');
  const flags = Object.entries(overrides).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const args = needsFile ? [MATRIX_FILE] : [...(experiment === undefined ? [] : [experiment]), ...flags];
  return { matrix, plan: planRun(parsed, { name: experiment ?? parsed.level, command: commandLine('lab run', args) }) };
}
