/** Plans what the console asks for: a run of the lab, a study by its name, or a sale with the settings of a form. */
import { commandLine } from '@seatlog/runtime';
import { listExperiments } from '../run/plan/experiments.ts';
import { isSettingName, parseMatrix, unknownName } from '../run/plan/matrix.ts';
import type { Plan } from '../run/plan/plan.ts';
import { listText } from '../run/plan/typed-lists.ts';
import { planRun } from '../lab.ts';
import { type Entry, LOAD_OPTIONS, type OptionName } from '../study/load-options.ts';
import { NO_STUDY, planStudy } from '../study/plan-study.ts';
import { listStudies, type Study } from '../study/study-file.ts';
import { ControlError } from './control-server.ts';

/** None of them names a file or an address, because a request must not reach beyond the temporary shop. */
export const SALE_SETTINGS = (Object.keys(LOAD_OPTIONS) as OptionName[]).filter(
  (name) => isSettingName(name) && LOAD_OPTIONS[name].value !== undefined,
);

export interface PlannedRequest {
  readonly plan: Plan;
  readonly questions?: readonly Plan[];
}

export function planRequest(experiment: string | undefined, overrides: Record<string, unknown>): PlannedRequest {
  const study = listStudies().find(({ name }) => name === experiment);
  const { level, ...ofSale } = overrides;
  if (study !== undefined) return planSale(study, ofSale);
  return experiment === undefined && level === 'ticketing'
    ? planSale(NO_STUDY, ofSale)
    : planLab(experiment, overrides);
}

function planSale(study: Study, settings: Record<string, unknown>): PlannedRequest {
  const known: readonly OptionName[] = [...SALE_SETTINGS, 'repeats', 'seed'];
  const overrides = Object.entries(settings).flatMap(([given, value]): Entry[] => {
    const name = known.find((one) => one === given);
    if (name === undefined) throw unknownName('setting', given, known);
    return name === 'fault'
      ? [value].flat().map((fault) => ({ name, value: String(fault) }))
      : [{ name, value: listText([value].flat()) }];
  });
  const flags = overrides.flatMap(({ name, value }) => [`--${name}`, String(value)]);
  return planStudy(study, {
    overrides,
    command: commandLine('load', study === NO_STUDY ? flags : [study.name, ...flags]),
  });
}

function planLab(experiment: string | undefined, overrides: Record<string, unknown>): PlannedRequest {
  const file = listExperiments().find(({ name }) => name === experiment);
  if (experiment !== undefined && file === undefined)
    throw new ControlError(404, `There is no experiment ${experiment}.`);
  const parsed = parseMatrix(file?.matrix ?? {}, overrides);
  const flags = Object.entries(overrides).flatMap(([name, value]) => [`--${name}`, listText([value].flat())]);
  const command = commandLine('lab run', experiment === undefined ? flags : [experiment, ...flags]);
  return { plan: planRun(parsed, { name: experiment ?? parsed.level, command }) };
}
