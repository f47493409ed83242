import { afterEach, expect, it, vi } from 'vitest';
import { planStudy } from './plan-study.ts';
import { parseStudy } from './study-file.ts';

afterEach(() => vi.unstubAllEnvs());

const STUDY = `driver: ${import.meta.filename}
service: { api: npm start, worker: npm run worker }
rate: 5
`;
const plan = (text: string) => planStudy(parseStudy(text, 'study.yaml'), { overrides: [], command: 'seatlog load' });

it('the file of a run repeats its service, from any folder', () => {
  const { load } = plan(
    `${STUDY}topic: orders\nworkers: 2\napis: 2\nfault: [kill:worker-2@1s, pause:api-2:1s@1s, kill-api, stall-postgres, lost-responses]`,
  ).plan;
  expect(load?.service).toEqual({ folder: process.cwd(), commands: { api: 'npm start', worker: 'npm run worker' } });
  expect(plan(load?.file ?? '').plan.load).toEqual(load);
});

it.each([
  ['', 'in-process'],
  ['payments: true\n', 'simulated'],
])('lets a process have the name payments, in a study with %j', (option, provider) => {
  const { load, cells } = plan(`${STUDY.replace('worker:', 'payments:')}${option}fault: kill:payments@1s`).plan;
  expect(load?.service?.commands).toEqual({ api: 'npm start', payments: 'npm run worker' });
  expect(cells[0]?.settings).toMatchObject({ provider });
  expect(plan(load?.file ?? '').plan.load).toEqual(load);
});

it('gives a service the provider and several seats only if its study asks for them', () => {
  const paying = plan(
    `${STUDY}payments: true\ntopic: orders\nresults-topic: results\nmix: { fours: 0.2 }\nfault: [provider-outage, kill-provider]`,
  ).plan;
  expect(paying.cells[0]?.settings).toMatchObject({ provider: 'simulated', mix: 'pairs=0+fours=0.2' });
  expect(plan(paying.load?.file ?? '').plan).toMatchObject({ cells: paying.cells, load: { resultsTopic: 'results' } });
  expect(plan(`${STUDY}crowd: true`).plan.cells[0]?.settings).toMatchObject({ provider: 'in-process', mix: 'pairs=0' });
});

it.each([
  ['fault: kill:relay', /line 4: Cannot kill relay. Available processes: broker-1, api, worker, postgres, redis\./],
  ['fault: kill-leader', /line 4: The fault kill-leader needs the topic/],
  ['fault: provider-outage', /line 4: .* needs the simulated provider/],
  ['provider-latency: 1s', /line 4: --provider-latency needs --payments/],
  ['payments: true\nprovider-faults: challenged=0.1', /unknown share. Available shares: declined, lost, errors/],
  ['mix: popular=0.1', /line 4: .* Available shares: pairs, fours/],
  ['mix: { pairs: 0.6, fours: 0.6 }', /line 4: .* more than 1/],
  ['results-topic: results', /line 4: --results-topic needs --topic/],
  ['key: event', /line 4: --key cannot be used with --driver/],
  ['profile: page', /line 4: --profile page needs Seatlog's shop/],
  ['group: workers', /line 4: --group needs --topic/],
])('refuses %s for a service', (line, message) => {
  expect(() => plan(STUDY + line)).toThrow(message);
});

it.each([
  ['api:', 'web:', /line 2: service has no api/],
  ['worker:', 'redis:', /line 2: a process cannot have the name/],
  ['worker:', 'api-2:', /line 2: a process cannot have the name/],
  ['worker:', 'topic:', /line 2: topic is not a command/],
  [/worker: [^}]*/, 'payments: true', /line 2: payments is not a command/],
  [/driver: .*/, '', /service needs a driver/],
  [/service: .*/, '', /--driver needs a service/],
])('refuses a study in which %s is "%s"', (from, to, message) => {
  expect(() => plan(STUDY.replace(from, to))).toThrow(message);
});

it('with BROKERS, leaves out the questions that make a broker fail, and says so', () => {
  vi.stubEnv('BROKERS', 'kafka:9092');
  const faults = { leader: 'kill-leader', broker: 'pause:broker-1', worker: 'kill:worker' };
  const questions = Object.entries(faults).map(([name, fault]) => `  ${name}: { fault: '${fault}' }`);
  const { plan: whole } = plan(`${STUDY}topic: orders\nquestions:\n${questions.join('\n')}`);
  expect([whole.questions, whole.notes.length]).toEqual([['worker'], 2]);
});
