/** Gives the files of a stored run the meaning that they had in its release. Pure. */
import { isMap, isScalar, isSeq, parseDocument, type YAMLMap } from 'yaml';
import { quantileOf } from '../statistics/attempt-figures.ts';
import type { Attempt, Latency } from './attempt.ts';

const UNITS: Readonly<Record<string, string>> = {
  ...{ duration: 's', patience: 's', settle: 's' },
  ...{ think: 'ms', 'work-per-seat': 'ms', 'provider-latency': 'ms', 'provider-p99': 'ms' },
};

/** Up to version 3, a study had times without a unit, stages that ramped to their one rate, and defaults for two modes. */
export function studyOfVersion3(text: string): string {
  const document = parseDocument(text, { schema: 'failsafe', customTags: ['null'] });
  const top = document.contents;
  if (!isMap(top)) return text;
  const named = top.get('questions');
  const questions = isMap(named) ? named.items.map(({ value }) => value).filter((one) => isMap(one)) : [];
  for (const options of questions.length > 0 ? questions : [top]) addDefaultsOfModes(options, top);
  for (const { key, value } of [top, ...questions].flatMap(({ items }) => items))
    for (const item of isSeq(value) ? value.items : [value])
      if (isScalar(item)) item.value = valueOfVersion3(String(key), String(item.value));
  return document.toString({ lineWidth: 0 });
}

function valueOfVersion3(name: string, text: string): string {
  if (Object.hasOwn(UNITS, name)) return text.replaceAll(/(?<=\d)(?=\s*(,|]|$))/g, UNITS[name] ?? '');
  if (name === 'pace') return text.replaceAll(/,(?=\d)/g, ', ');
  if (name === 'threshold') return text.replace(/(?<=Share\s*[<>]=?\s*)1$/, '100%');
  if (name !== 'stages') return text;
  let previous: string | undefined;
  return text.replaceAll(/([^,;:]+):([^,;]+)/g, (_, duration: string, rates: string) => {
    const [first = '', second] = rates.split(/[-–]/).map((rate) => rate.trim());
    const from = second === undefined ? (previous ?? first) : first;
    previous = second ?? first;
    return `${duration.replace(/\d$/, '$&s')}:${from === previous ? from : `${from}-${previous}`}`;
  });
}

function addDefaultsOfModes(options: YAMLMap, top: YAMLMap): void {
  const has = (...names: string[]): boolean => names.some((name) => options.has(name) || top.has(name));
  if (!/,\s*\w/.test(String(options.get('mode') ?? top.get('mode'))) || has('find-limit')) return;
  const isSteady = !has('stages', 'arrivals', 'fans');
  const stalls = !has('work-per-seat', 'fault');
  if (isSteady && !has('rate')) options.set('rate', '20');
  if (isSteady && !has('seconds', 'duration')) options.set('seconds', '12');
  if (stalls) options.set('fault', 'stall-postgres');
  if (stalls && !has('threshold')) options.set('threshold', 'p99Ms<1s, confirmP99Ms<15s');
}

/** Up to version 2, limits and reports could name these figures, which were derived when a run was read. */
export function attemptOfVersion2(attempt: Attempt): Attempt {
  const { counts, figures, latencyMs } = attempt;
  const { toRow }: Partial<Record<string, Latency>> = latencyMs;
  const { noResponseBuyers } = figures;
  const derived = Object.entries({
    noResponseShare: noResponseBuyers === undefined ? undefined : noResponseBuyers / Math.max(1, counts.offered),
    toRowP50Ms: quantileOf(toRow, 'p50'),
    toRowP99Ms: quantileOf(toRow, 'p99'),
  }).filter((entry): entry is [string, number] => entry[1] !== undefined);
  return { ...attempt, figures: { ...Object.fromEntries(derived), ...figures } };
}
