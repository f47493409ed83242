/** `npm run load -- spike`: a run at the ticketing level with one cell and one attempt. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  type Attempt,
  commandLine,
  callerPath,
  checkMachineIsFree,
  ExitCode,
  formerSpikeKeys,
  headline,
  type LabEvent,
  parseMatrix,
  planRun,
  RunFolder,
  runLab,
  summarizeRun,
  terminalReport,
  ticketingLevel,
} from '@seatlog/load-tests';
import { CommandError, externalServices } from '@seatlog/local-stack';
import { secondText } from './live-view.ts';
import { asksForHelp, type Write } from './subcommand.ts';

const HELP = `npm run load -- spike --rate n --seconds n [options]

  --rate n          arrivals per second; buyers do not wait for earlier responses
  --seconds n       duration of the measurement
  --profile name    constant (default), spike, opening-rush, hot-seat, zipf, polling-storm, abandoned-holds,
                    cancel-and-rebuy, soak, crowd or queue-polls; see docs/load-tests.md
  --partitions n    partitions of reservation-events (default 6)
  --acks all|1|0    acks of the producer in the booking API (default all)
  --brokers n       number of brokers: 1, or 3 that replicate all topics (default 1)
  --workers n       number of reservation worker processes (default 1)
  --web             also run the seat projector and the console
  --seats n         number of seats (default: that of the profile, or enough for all buyers and at least 20000)
  --mix shares      shares of buyers that request two seats, that request one of 20 popular seats, and whose card is
                    declined (default pairs=0.5,popular=0,declined=0)
  --connections n   maximum number of concurrent requests (default 512)
  --no-keep-alive   use a new connection for each request, like a real crowd
  --warm-up n       minimum seconds at half the rate before the measurement (default 5)
  --seed n          random seed; the same seed repeats the same requests
  --fsync           make the brokers flush records to disk before they acknowledge them
  --kill name@n     kill a process n seconds after the start of the measurement; it is then restarted (repeatable)
  --fault name      any fault of seatlog lab run, such as kill-leader or flush-redis@5s
  --data folder     keep the data and the logs of the processes in this folder
  --results folder  folder for the run and its report (default .data/lab)
  --no-build        use the existing build of the apps

An arrival that cannot start within a second of its scheduled time is dropped and counted. Latencies count from the
scheduled time. Exit code: 0 audit passed, 1 audit failed, 2 no result. The last line is JSON.
If DATABASE_URL, REDIS_URL or BROKERS is set, that server is used instead of a new one.
To compare several values, use seatlog lab run --level ticketing.
`;

const TEXT = { type: 'string' } as const;

export function parseSpikeArguments(args: readonly string[]) {
  const { values } = parseArgs({
    args: [...args],
    allowNegative: true,
    options: {
      rate: TEXT,
      seconds: TEXT,
      profile: TEXT,
      partitions: TEXT,
      acks: TEXT,
      workers: TEXT,
      seats: TEXT,
      mix: TEXT,
      connections: TEXT,
      seed: TEXT,
      data: TEXT,
      results: TEXT,
      brokers: { ...TEXT, default: '1' },
      'warm-up': { ...TEXT, default: '5' },
      kill: { ...TEXT, multiple: true, default: [] },
      fault: { ...TEXT, multiple: true, default: [] },
      'keep-alive': { type: 'boolean', default: true },
      web: { type: 'boolean', default: false },
      fsync: { type: 'boolean', default: false },
      build: { type: 'boolean', default: true },
    },
  });
  const { data, results, build, kill, fsync, ...settings } = values;
  if (settings.rate === undefined || settings.seconds === undefined) {
    throw new CommandError('--rate and --seconds are required. Run npm run load -- spike --help for all options.');
  }
  const kills = kill.map((text) => {
    if (/^[a-z0-9-]+@\d+$/.test(text)) return `kill:${text}s`;
    throw new CommandError(`--kill must be a process and a second, such as broker-1@4, not ${text}.`);
  });
  const matrix = parseMatrix({
    ...settings,
    level: 'ticketing',
    repeats: 1,
    fault: [...settings.fault, ...kills].join('+') || 'none',
    durability: fsync ? 'synced' : 'page-cache',
    'keep-alive': settings['keep-alive'] ? 'on' : 'off',
    web: settings.web ? 'on' : 'off',
  });
  return { plan: planRun(matrix, { name: 'spike', command: commandLine('spike', args) }), data, results, build };
}

export async function spikeCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  if (asksForHelp(args)) {
    write(HELP);
    return 0;
  }
  const { plan, data, results, build } = parseSpikeArguments(args);
  checkMachineIsFree();
  const folder = RunFolder.create(plan, results === undefined ? undefined : callerPath(results));
  const onEvent = (event: LabEvent): void => {
    if (event.type === 'second') write(`${secondText(event)}\n`);
    if (event.type === 'progress' || event.type === 'fault') write(`${event.message.trim()}\n`);
  };
  const keptData = data === undefined ? {} : { keepDataIn: callerPath(data) };
  const exitCode = await runLab(folder, { signal, onEvent, level: ticketingLevel({ build }), ...keptData });
  const summary = summarizeRun(folder.read());
  const [attempt] = summary.attempts;
  if (attempt === undefined) return exitCode;
  if (attempt.status === 'failed') throw new CommandError(`The sale failed: ${attempt.why}`);

  // Unlike an experiment, a load test also fails if theory predicts the damage.
  const ok = headline(summary).type === 'clean';
  const result = spikeOutput(folder, attempt, { ok, grade: summary.grade.name });
  const json = JSON.stringify(result, (key, value: unknown) => (key === 'histogram' ? undefined : value));
  writeFileSync(result.file, `${json}\n`);
  write(
    `\n${terminalReport(summary)}\n\n${ok ? '✓ audit passed' : '✗ audit failed'}. Report: ${join(folder.path, 'report.html')}\n`,
  );
  write(`${json}\n`);
  return ok ? ExitCode.OK : ExitCode.UNEXPECTED;
}

function spikeOutput(folder: RunFolder, attempt: Attempt, judgement: { readonly ok: boolean; readonly grade: string }) {
  const plan = folder.plan();
  const { counts, latencyMs, figures, verdict, violations, cpuMsPerThousand } = attempt;
  const former = formerSpikeKeys({
    plan,
    attempt,
    external: externalServices(),
    file: join(folder.path, 'spike.json'),
  });
  return {
    ...judgement,
    ...former,
    seed: plan.seed,
    counts: { ...former.counts, ...counts },
    latencyMs: { ...former.latencyMs, ...latencyMs },
    ...{ figures, verdict, violations, cpuMsPerThousand },
    folder: folder.path,
  };
}
