/** The HTTP API of the lab. `@seatlog/view-contracts` describes the responses. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { ControlError } from './control-server.ts';
import { renderReport } from '../report/render-report.ts';
import { listRuns, type RunFolder } from '../run/run-folder/run-folder.ts';
import { describeCatalogue } from './describe-catalogue.ts';
import { describePlan, describeRun } from './describe-run.ts';
import { planRequest } from './plan-request.ts';
import { RunLauncher, type Suspendable } from './run-launcher.ts';

const MAX_LISTED_RUNS = 30;

/** Only what a command line can say, so that the command in the report repeats the run. */
const value = z.union([z.string(), z.number()]);
const matrixSchema = z.record(z.string(), z.union([value, z.array(value)]));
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
    const { plan, questions } = planRequest(experiment, matrixSchema.parse(body));
    if (dryRun) return describePlan(plan);
    const folder = launcher.start(plan, questions);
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
    if ((run.questions ?? [run]).every(({ attempts }) => attempts.length === 0))
      throw new ControlError(404, 'This run has not finished an attempt.');
    const files = await renderReport(run, 'html');
    return reply.type('text/html; charset=utf-8').send(files['report.html']);
  });
}

/** Unlike `findRun`, this accepts no paths. */
function runOf(id: string): RunFolder {
  const folder = listRuns().find((run) => run.id === id);
  if (folder === undefined) throw new ControlError(404, `There is no run ${id}.`);
  return folder;
}
