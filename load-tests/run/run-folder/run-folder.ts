/** The files of a run. They are written under a temporary name and then renamed, so a killed run can be resumed. */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { versionProblem } from '@seatlog/booking';
import { layoutDirectory, lockHolder } from '@seatlog/local-stack';
import { CommandError, errorMessage, readTextFile } from '@seatlog/runtime';
import { fromVersion1, type Plan, planFile, RUN_VERSION } from '../plan/plan.ts';
import { defaultSettings } from '../plan/settings.ts';
import type { Attempt, Capacity, Run } from './attempt.ts';
import { attemptOfVersion2, studyOfVersion3 } from './earlier-versions.ts';
import type { LabEvent, LabEventBody } from './events.ts';

/** The study that repeats a load test. */
export const STUDY_FILE = 'study.yaml';
const QUESTIONS = 'questions';
const RUNS_WITH_LOGS = 10;
/** A file must fit into one string. */
const MAX_FILE_BYTES = 500 * 2 ** 20;

export type RunState = 'running' | 'finished' | 'interrupted' | 'failed';

/** Resolves a path from the command line. `npm run` changes the directory, and passes the caller's in `INIT_CWD`. */
export const callerPath = (path: string): string => resolve(process.env['INIT_CWD'] ?? '.', path);

export const labDirectory = (): string => callerPath(process.env['SEATLOG_LAB_DIR'] || layoutDirectory('lab'));

export const jsonLines = (values: readonly unknown[]): string =>
  values.map((value) => `${JSON.stringify(value)}\n`).join('');

export interface StoredRun extends Run {
  /** Only of a study with questions, which have its attempts. */
  readonly questions?: readonly Run[];
}

export class RunFolder {
  readonly path: string;
  readonly id: string;
  /** Held by the process that executes the run. */
  readonly lockFile: string;
  /** Held by the launcher of the run until it has stopped the demo. */
  readonly launcherLockFile: string;

  constructor(path: string) {
    this.path = path;
    this.id = basename(path);
    this.lockFile = join(path, 'runner.lock');
    this.launcherLockFile = join(path, 'launcher.lock');
  }

  /** Also deletes the process logs of old runs. */
  static create(plan: Plan, root = labDirectory(), questions: readonly Plan[] = []): RunFolder {
    let run = plan.run;
    mkdirSync(root, { recursive: true });
    // Returns undefined if the folder exists, so two load tests that start together cannot get the same one.
    for (let copy = 2; mkdirSync(join(root, run), { recursive: true }) === undefined; copy += 1)
      run = `${plan.run}-${copy}`;
    const folder = new RunFolder(join(root, run));
    if (questions.length === 0) mkdirSync(join(folder.path, 'attempts'));
    for (const one of questions)
      folder.write(join(QUESTIONS, one.name, 'plan.json'), planFile({ ...one, run: `${run}/${one.name}` }));
    if (plan.load?.file !== undefined) folder.write(STUDY_FILE, plan.load.file);
    folder.write('plan.json', planFile({ ...plan, run }));
    for (const old of listRuns(root).slice(RUNS_WITH_LOGS)) {
      if (!(old.#has('logs') || old.#has(QUESTIONS)) || !old.isReadable()) continue;
      for (const { path } of [old, ...old.questions()]) rmSync(join(path, 'logs'), { recursive: true, force: true });
    }
    return folder;
  }

  /** Settings that did not exist at the time of the run have their defaults. Throws for a newer version. */
  plan(): Plan {
    const { version = 1, ...stored } = { ...(this.#json('plan.json') as Plan & { readonly version?: unknown }) };
    const problem = versionProblem(`The run ${this.path}`, version, RUN_VERSION);
    if (problem !== null) throw new CommandError(problem);
    if (!Array.isArray(stored.order))
      throw new CommandError(`${join(this.path, 'plan.json')} is not the plan of a run.`);
    const plan = version === 1 ? fromVersion1(stored) : stored;
    const cells = plan.cells.map((cell) => ({ ...cell, settings: { ...defaultSettings, ...cell.settings } }));
    const { load } = plan;
    const hasEarlierFile = Number(version) <= 3 && load?.file !== undefined;
    return { ...plan, cells, ...(hasEarlierFile && { load: { ...load, file: studyOfVersion3(load.file) } }) };
  }

  questions(): RunFolder[] {
    return (this.plan().questions ?? []).map((name) => new RunFolder(join(this.path, QUESTIONS, basename(name))));
  }

  /** Returns false if `plan` would throw. */
  isReadable(): boolean {
    try {
      this.plan();
      return true;
    } catch {
      return false;
    }
  }

  /** A kept run has all attempts in `attempts.jsonl`. */
  read(): StoredRun {
    const plan = this.plan();
    const files = this.#has('attempts') ? readdirSync(join(this.path, 'attempts')) : [];
    const single = files.filter((file) => file.endsWith('.json')).map((file) => this.#json(join('attempts', file)));
    const stored = [...this.#lines('attempts.jsonl'), ...single] as Attempt[];
    const { version = 1 } = this.#json('plan.json') as { readonly version?: number };
    const attempts = version <= 2 ? stored.map(attemptOfVersion2) : stored;
    return {
      plan,
      attempts: attempts.toSorted((a, b) => a.number - b.number),
      capacities: this.#has('capacities.json') ? (this.#json('capacities.json') as Capacity[]) : [],
      ...(plan.questions && { questions: this.questions().map((question) => question.read()) }),
    };
  }

  events(): readonly LabEvent[] {
    return this.#lines('events.jsonl') as LabEvent[];
  }

  state(): RunState {
    const isLocked = lockHolder(this.lockFile) !== null;
    const last = this.events().at(-1);
    if (last?.type === 'ended') return last.state;
    return isLocked ? 'running' : 'interrupted';
  }

  write(file: string, text: string): void {
    const path = join(this.path, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.part`, text);
    renameSync(`${path}.part`, path);
  }

  writeAttempt(attempt: Attempt): void {
    this.write(join('attempts', `${attemptName(attempt)}.json`), JSON.stringify(attempt));
  }

  /** Returns a function that appends an event. Removes the incomplete line that a killed run may have left. */
  openEvents(): (body: LabEventBody) => LabEvent {
    // The files of a newer run must not be rewritten.
    this.plan();
    const earlier = this.events();
    this.write('events.jsonl', jsonLines(earlier));
    let seq = earlier.length;
    return (body) => {
      seq += 1;
      const event = { seq, at: new Date().toISOString(), ...body };
      appendFileSync(join(this.path, 'events.jsonl'), `${JSON.stringify(event)}\n`);
      return event;
    };
  }

  #has(file: string): boolean {
    return existsSync(join(this.path, file));
  }

  #json(file: string): unknown {
    return this.#parse(file, (path): unknown => JSON.parse(readTextFile(path, { maxBytes: MAX_FILE_BYTES })));
  }

  /** Ignores a last line without a line break, because it is still being written or was torn by a crash. */
  #lines(file: string): unknown[] {
    if (!this.#has(file)) return [];
    return this.#parse(file, (path) => {
      const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
      return lines.map((line): unknown => JSON.parse(line));
    });
  }

  #parse<Content>(file: string, parse: (path: string) => Content): Content {
    const path = join(this.path, file);
    try {
      return parse(path);
    } catch (error) {
      throw new CommandError(`Cannot read ${path}: ${errorMessage(error)}`);
    }
  }
}

export function attemptName({ number, cell }: Pick<Attempt, 'number' | 'cell'>): string {
  return `${String(number).padStart(4, '0')}-${cell.replaceAll(/[^\w=,.+-]/g, '_').slice(0, 120)}`;
}

const isRunFolder = (path: string): boolean => existsSync(join(path, 'plan.json'));

/** The newest run is the first. */
export function listRuns(root = labDirectory()): readonly RunFolder[] {
  const paths = existsSync(root) ? readdirSync(root).map((name) => join(root, name)) : [];
  return paths
    .filter(isRunFolder)
    .toSorted()
    .toReversed()
    .map((path) => new RunFolder(path));
}

/** The id of a run ends with its name. A run that cannot be read must not hide the runs with other names. */
function nameOf(run: RunFolder): string | undefined {
  return run.isReadable() ? run.plan().name : run.id.replace(/^[\d-]{18}/, '');
}

/** Accepts `last`, `last~1`, the id of a run, the path of its folder, or a name, which selects its latest run. */
export function findRun(name = 'last', root = labDirectory()): RunFolder {
  const runs = listRuns(root);
  const last = /^last(?:~(\d+))?$/.exec(name);
  const found =
    last === null ? runs.find((run) => run.id === name || nameOf(run) === name) : runs[Number(last[1] ?? 0)];
  if (found !== undefined) return found;
  if (isRunFolder(callerPath(name))) return new RunFolder(callerPath(name));
  throw new CommandError(`There is no run "${name}" in ${root}. Use seatlog lab list to see all runs.`);
}
