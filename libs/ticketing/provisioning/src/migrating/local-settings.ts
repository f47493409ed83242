/**
 * Ends local settings without a commit. Each one gets back the value that it has hidden. RESET ALL would also end lasting
 * settings, and PostgreSQL does not list the custom ones, so they could not be set again.
 */
import type { Part } from './split-statements.ts';

/** The hidden values by name. They are in a setting themselves, so that a ROLLBACK TO also applies to them. */
const HIDDEN = "coalesce(nullif(current_setting('seatlog.hidden', true), ''), '{}')::jsonb";
/** The role comes first, because other settings may need its privileges. */
const UNHIDE = `set_config(key, value, false) FROM jsonb_each_text(${HIDDEN})
  ORDER BY key <> 'session_authorization', key <> 'role'`;

const SET = /^(?:re)?set (local |session (?!authorization))?(time zone|xml option|session authorization|[\w.]+)/;
const SET_CONFIG = /\bset_config ?\( ?'([\w.]+)'.*?, ?(true|false) ?\)/g;
const ALIASES = new Map([
  ['names', 'client_encoding'],
  ['schema', 'search_path'],
  ['session authorization', 'session_authorization'],
  ['time zone', 'timezone'],
  ['xml option', 'xmloption'],
]);

interface Setting {
  readonly name: string;
  readonly isLocal: boolean;
}

export function withEndOfLocalSettings(transaction: readonly Part[]): readonly Part[] {
  if (!transaction.flatMap(settingsOf).some(({ isLocal }) => isLocal)) return transaction;
  return [...transaction.flatMap((part) => [...settingsOf(part).map(note), part]), perform(UNHIDE), setHidden("''")];
}

function settingsOf({ sql, code }: Part): Setting[] {
  const text = sql.toLowerCase().replaceAll('"', '').replace(/\s+/g, ' ');
  if (code.startsWith('SELECT'))
    return Array.from(text.matchAll(SET_CONFIG), ([, name = '', isLocal]) => ({ name, isLocal: isLocal === 'true' }));
  const [, scope, name] = SET.exec(text) ?? [];
  // The mode of a transaction cannot change after its first query.
  if (name === undefined || /^transaction(_isolation|_read_only|_deferrable)?$/.test(name)) return [];
  return [{ name: ALIASES.get(name) ?? name, isLocal: scope === 'local ' }];
}

/** The first local value of a setting hides the present one. A lasting value replaces both. */
function note({ name, isLocal }: Setting): Part {
  const present = `jsonb_build_object('${name}', current_setting('${name}', true))`;
  return setHidden(isLocal ? `${present} || ${HIDDEN}` : `${HIDDEN} - '${name}'`);
}

function setHidden(value: string): Part {
  return perform(`set_config('seatlog.hidden', (${value})::text, true)`);
}

function perform(query: string): Part {
  return { sql: `DO $$ BEGIN PERFORM ${query}; END $$`, code: 'DO' };
}
