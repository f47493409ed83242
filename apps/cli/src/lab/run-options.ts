import { type CommandUnknownOpts, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { isSettingName, isValueOf, type SettingDefinition, settingDefinitions, splitList } from '@seatlog/load-tests';
import { inputAt } from '@seatlog/runtime';
import { exactKeyValue } from '../arguments.ts';
import { BROKER_FAULT_ROWS } from '../load/fault-help.ts';

/** Options whose value is not a list. */
const SINGLE_VALUES = {
  level: 'what is measured: broker (default), drill, replay, storage or derived',
  repeats: 'rounds; each round measures every combination once (default: 5)',
  for: 'instead of --repeats: as many rounds as fit into a time such as 15m',
  seed: 'repeat the order and the load of an earlier run',
  question: 'title of the report',
  asks: 'what the run is about: speed or correctness',
};

const NOTES = `
Every setting accepts a list, as in --acks 0,1,all, and all combinations are measured. Settings on the command line
override those in the file.

Faults, as in --fault none,kill-leader@5s,slow-followers:20ms+kill-leader:
${BROKER_FAULT_ROWS}

Exit code: 0 as expected, 1 a check failed, 2 no result, 3 the machine was too noisy, 99 a threshold
was missed, 130 interrupted.`;

const valuesOf = (name: string, text: string): string[] =>
  inputAt(`--${name}`, () => splitList(text, (value) => !isSettingName(name) || isValueOf(name, value)));

/**
 * Adds an option for each key of a matrix file. Parsing fills the result in the order of the command line, which is the
 * order of the report's columns. `parseMatrix` validates it.
 */
export function addMatrixOptions(command: CommandUnknownOpts): Readonly<Record<string, unknown>> {
  const matrix: Record<string, unknown> = {};
  const add = (flags: string, description: string, entryOf: (text: string) => object): Option => {
    const option = new Option(flags, description).argParser((text) => {
      if (text.startsWith('--')) throw new InvalidArgumentError('The option needs a value.');
      return Object.assign(matrix, entryOf(text));
    });
    command.addOption(option);
    return option;
  };
  const addList = (name: string, description: string): Option =>
    add(`--${name} <list>`, description, (text) => ({ [name]: valuesOf(name, text) }));

  for (const [name, description] of Object.entries(SINGLE_VALUES)) {
    add(`--${name} <value>`, description, (text) => ({ [name]: text }));
  }
  addList('figures', 'figures that the report shows');
  for (const [name, setting] of Object.entries<SettingDefinition>(settingDefinitions)) {
    const {
      choices,
      description,
      levels: [level],
    } = setting;
    if (name in SINGLE_VALUES || level === 'ticketing') continue;
    addList(
      name,
      `${description}${choices === undefined ? '' : `: ${choices.join(', ')}`} (default: ${setting.default})`,
    ).helpGroup(level === 'broker' ? 'Settings:' : `Settings with --level ${level}:`);
  }
  for (const type of ['topic', 'broker']) {
    add(`--${type} <name=list>`, `any ${type} config (repeatable)`, (text) =>
      Object.fromEntries(
        exactKeyValue(text).map(([name, values]) => [`${type}.${name}`, valuesOf(`${type}.${name}`, values)]),
      ),
    ).helpGroup('Settings:');
  }
  command.addHelpText('after', NOTES);
  return matrix;
}
