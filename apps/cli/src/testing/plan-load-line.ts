import { NO_STUDY, type Plan, planStudy } from '@seatlog/load-tests';
import { type Entry, isOptionName } from '@seatlog/load-tests/options';

/** Plans the options of `seatlog load`, such as `--rate 5 --crowd`. */
export function planLoadLine(line: string): Plan {
  const overrides = [...line.matchAll(/--(\S+)(?: (?!--)(\S+))?/g)].map(([, name = '', value = true]): Entry => {
    if (!isOptionName(name)) throw new Error(`--${name} is not an option`);
    return { name, value };
  });
  return planStudy(NO_STUDY, { overrides, command: '' }).plan;
}
