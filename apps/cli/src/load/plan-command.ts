/** Turns the arguments of `seatlog load` into a plan. */
import { statSync } from 'node:fs';
import {
  callerPath,
  type Curve,
  listStudies,
  NO_STUDY,
  optionsOf,
  type PlannedStudy,
  planStudy,
  plural,
  readStudy,
  type Study,
  unknownName,
  withPathsIn,
} from '@seatlog/load-tests';
import type { Entry } from '@seatlog/load-tests/options';
import { bareValue, inputAt, parseBaseUrl, readTextFile } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { parseArrivalsCsv } from './arrivals-csv.ts';
import { clearJunitFile } from './load-checks.ts';
import { shownPath } from './print-result.ts';
import { formatDuration } from './progress-text.ts';

const MAX_ARRIVALS_BYTES = 64 * 2 ** 20;

export function planCommand(
  context: Context,
  source: string | undefined,
  typed: readonly Entry[],
  command: string,
): PlannedStudy {
  const own = optionsOf(withPathsIn(callerPath('.'), typed, true));
  if (!own['dry-run']) clearJunitFile(own.junit);
  const isName = source !== undefined && !/[./]/.test(source) && !isFile(source);
  const study = source === undefined ? NO_STUDY : isName ? studyNamed(source) : readStudy(callerPath(source), source);
  const ofFile = optionsOf(withPathsIn(study.folder, study.entries, true));
  if (!(own['dry-run'] ?? ofFile['dry-run'])) clearJunitFile(own.junit ?? ofFile.junit);
  // The studies that come with Seatlog are about a temporary shop, and one with a service is about that.
  const target = isName || study.service || (own.target ?? ofFile.target) !== undefined ? [] : defaultTarget(context);
  const curves = new Map<string, Curve>();
  const readArrivals = (file: string, speed: number): Curve =>
    curves.getOrInsertComputed(`${speed} ${file}`, () => {
      const text = readTextFile(file, { maxBytes: MAX_ARRIVALS_BYTES });
      const curve = parseArrivalsCsv(text, shownPath(file), speed, context.note);
      context.note(`${shownPath(file)}: ${curveText(curve)}`);
      return curve;
    });
  return planStudy(study, { overrides: [...target, ...typed], command, readArrivals });
}

function curveText(curve: Curve): string {
  const buyers = Math.round(curve.reduce((total, [seconds, rate]) => total + seconds * rate, 0));
  const length = Math.round(curve.reduce((total, [seconds]) => total + seconds, 0));
  const duration =
    length < 90 || length % 60 === 0 ? formatDuration(length) : `${Math.floor(length / 60)} min ${length % 60} s`;
  const peak = curve.reduce((max, [, rate]) => Math.max(max, rate), 0);
  return `${plural(buyers, 'buyer')} in ${duration}, at most ${Number(peak.toPrecision(3))} per second`;
}

const isFile = (path: string): boolean => statSync(callerPath(path), { throwIfNoEntry: false })?.isFile() === true;

function studyNamed(name: string): Study {
  const studies = listStudies();
  const study = studies.find((one) => one.name === name);
  if (study !== undefined) return study;
  const names = studies.map((one) => one.name);
  throw unknownName('study', name, names, 'studies');
}

function defaultTarget({ terminal }: Context): Entry[] {
  const text = bareValue(terminal.env['SEATLOG_TARGET'] ?? '');
  return text === '' ? [] : [{ name: 'target', value: inputAt('SEATLOG_TARGET', () => parseBaseUrl(text)) }];
}

/** Fans stay long after their arrival, and a search has an unknown number of steps. */
export function sizeText({ plan, questions }: PlannedStudy): string {
  const ofQuestions = questions.length > 0 ? `${plural(questions.length, 'question')}, ` : '';
  const hasFans = plan.cells.some(({ settings }) => settings.profile === 'fans');
  const isOpenEnded = hasFans || [plan, ...questions].some(({ load }) => load?.findsLimit);
  const duration = `${isOpenEnded ? 'more than' : 'about'} ${formatDuration(plan.estimatedSeconds)}`;
  return `${ofQuestions}${plural(plan.order.length, 'test')}, ${duration}`;
}
