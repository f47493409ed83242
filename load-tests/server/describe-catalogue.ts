import { experiments as replays } from '../broker/scenarios/index.ts';
import type { LabCatalogue, LabExperiment, LabSetting } from '@seatlog/view-contracts';
import { type ExperimentFile, listExperiments } from '../run/plan/experiments.ts';
import { parseMatrix } from '../run/plan/matrix.ts';
import {
  type LevelName,
  levels,
  type SettingDefinition,
  settingDefinitions,
  type SettingName,
} from '../run/plan/settings.ts';
import { levelOf, originOf } from '../lab.ts';
import { namedFaultTraits } from '../faults/index.ts';
import { processFaults } from '../sale/faults/sale-faults.ts';
import { faultLabel, settingText } from '../report/labels.ts';
import { planLoad } from '../study/plan-load.ts';
import { listStudies } from '../study/study-file.ts';
import { SALE_SETTINGS } from './plan-request.ts';

/** Describes the settings from the definitions that validate them, so that forms need no list of their own. */
export function describeCatalogue(): Omit<LabCatalogue, 'stopsDemo'> {
  const experiments = listExperiments().map(describeExperiment);
  return {
    experiments,
    studies: listStudies().map(({ name, question }) => ({ name, question: question ?? name })),
    replays: Object.values(replays).map(({ name, title }) => ({ name, question: title })),
    settings: Object.fromEntries(levels.map((level) => [level, settingsOf(level, experiments)])),
  };
}

function describeExperiment({ name, question, matrix }: ExperimentFile): LabExperiment {
  const { level, repeats, lists, cells } = parseMatrix(matrix);
  const settings = Object.fromEntries(lists.map((list) => [list.name, list.values.map(String)]));
  const ofCells = [...Map.groupBy(cells.flatMap(Object.entries<unknown>), ([setting]) => setting)]
    .filter(([, entries]) => entries.length === cells.length)
    .map(([setting, entries]) => [setting, [...new Set(entries.map(([, value]) => String(value)))]] as const);
  return {
    name,
    question,
    values: { level: [level], repeats: [String(repeats)], ...settings, ...Object.fromEntries(ofCells) },
  };
}

function settingsOf(level: LevelName, experiments: readonly LabExperiment[]): readonly LabSetting[] {
  const examples = experiments.filter(({ values }) => values['level']?.[0] === level);
  const isSale = level === 'ticketing';
  const defaults = isSale ? planLoad({ rate: '50' }, originOf('load', '')).cells[0]?.settings : levelOf(level).defaults;
  return Object.entries<SettingDefinition>(settingDefinitions)
    .filter(([name, { levels }]) => (isSale ? SALE_SETTINGS.some((one) => one === name) : levels.includes(level)))
    .map(([name, definition]) => {
      const value = defaults?.[name as SettingName] ?? definition.default;
      // A sale asks for the units of its times.
      const initial = isSale && value !== 0 ? settingText(name, value) : String(value);
      return {
        name,
        description: definition.description,
        default: initial,
        choices: definition.choices?.map(String) ?? null,
        suggestions: [...new Set([initial, ...examples.flatMap(({ values }) => values[name] ?? [])])],
        ...(name === 'fault' && { meanings: faultsOf(level) }),
      };
    });
}

function faultsOf(level: LevelName): NonNullable<LabSetting['meanings']> {
  const ofSale = Object.entries(processFaults).map(([value, [, , sentence]]) => ({ value, sentence }));
  const ofBrokers = Object.entries(namedFaultTraits).map(([value, traits]) => ({
    value,
    sentence: traits.description,
  }));
  const all = [...(level === 'ticketing' ? ofSale : []), ...ofBrokers];
  return all.map((fault) => ({ ...fault, name: faultLabel(fault.value) }));
}
