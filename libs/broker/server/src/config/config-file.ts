import { InputError, isPrintableName, quoted, readTextFile, trimSpaces } from '@seatlog/runtime';
import { parseLines } from 'dot-properties';
import { brokerDefinitions } from './definitions.ts';
import { settingName } from './environment.ts';
import { hasNoEffect } from './no-effect.ts';

const isKnown = (name: string): boolean => Object.hasOwn(brokerDefinitions, name) || hasNoEffect(name);

/**
 * Reads `server.properties`. Throws an `InputError` if it is another kind of file or spells a config in another way.
 * With only a warning, the node would start on the defaults, which have no security.
 */
export function readConfigFile(path: string): ReadonlyMap<string, string> {
  const pairs = parseLines(readTextFile(path)).filter((line) => typeof line !== 'string');
  const properties = new Map(pairs.map(([name = '', value = '']) => [trimSpaces(name), trimSpaces(value)]));
  const names = [...properties.keys()];
  for (const name of names) {
    const meant = settingName(name);
    if (meant === name || !Object.hasOwn(brokerDefinitions, meant) || properties.has(meant)) continue;
    throw new InputError('INVALID_LINE', `${path}: ${quoted(name)} is not the name of a config`, `write ${meant}`);
  }
  if (names.length === 0 || names.some((name) => isKnown(name) || name.startsWith('listener.name.'))) return properties;
  const name = names.find(isPrintableName);
  const problem = `${path} has no config of a broker${name === undefined ? '' : `; it has ${quoted(name)}`}`;
  throw new InputError('INVALID_LINE', problem, 'pass a file such as server.properties');
}
