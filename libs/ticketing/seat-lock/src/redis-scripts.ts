/**
 * The Lua scripts, one file per transition. They are loaded when the seat lock connects and are executed by digest.
 * After a restart or failover, the first call sends the missing script again.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { traceRedisScript } from '@seatlog/service/tracing';
import { primariesOf, type RedisClient } from './redis-connection.ts';
import { rethrow, seatLockError } from './seat-lock-error.ts';

const scriptNames = [
  'acquire',
  'complete',
  'mark-unknown',
  'release',
  'withdraw',
  'put-basket',
  'extend-basket',
  'update-seats',
  'restore-sold',
  'clear-sold',
  'mark-loaded',
  'bind-request',
  'add-sections',
  'count-locks',
  'read-basket',
  'await-buyer',
  'add-holders',
  'push-recent',
  'save-challenge',
  'claim-challenges',
  'count-mail',
  'count-visitor',
  'read-time',
  'shorten-holds',
] as const;

export type ScriptName = (typeof scriptNames)[number];

interface Script {
  readonly text: string;
  readonly digest: string;
}

/** These scripts do not use the prelude, which Redis would execute in every call. */
const WITHOUT_PRELUDE: readonly ScriptName[] = [
  'complete',
  'mark-unknown',
  'bind-request',
  'push-recent',
  'save-challenge',
  'claim-challenges',
  'count-mail',
  'count-visitor',
  'read-time',
];

/** These scripts change the seats of a buyer who waits for the result. `ScriptDeadlines` runs them. */
const WITH_DEADLINE = ['acquire', 'put-basket', 'extend-basket'] as const satisfies readonly ScriptName[];

export type DeadlineScriptName = (typeof WITH_DEADLINE)[number];

const prelude = readLua('prelude');
const scripts = Object.fromEntries(scriptNames.map((name) => [name, readScript(name)])) as Readonly<
  Record<ScriptName, Script>
>;

export async function loadScripts(redis: RedisClient): Promise<void> {
  for (const node of primariesOf(redis)) {
    await Promise.all(Object.values(scripts).map((script) => node.script('LOAD', script.text)));
  }
}

/** Executes a script. Every error is a `SeatLockError`. */
export const runScript: typeof executeScript = (redis, name, keys, values) =>
  traceRedisScript(name, () => executeScript(redis, name, keys, values));

async function executeScript(
  redis: RedisClient,
  name: ScriptName,
  keys: readonly string[],
  values: readonly (string | number)[],
): Promise<unknown> {
  const { digest, text } = scripts[name];
  try {
    return await redis.evalsha(digest, keys.length, ...keys, ...values);
  } catch (error) {
    if (!(error instanceof Error && error.message.startsWith('NOSCRIPT'))) throw seatLockError(error);
  }
  return redis.eval(text, keys.length, ...keys, ...values).catch(rethrow);
}

function readScript(name: ScriptName): Script {
  const source = WITH_DEADLINE.some((each) => each === name) ? withDeadline(readLua(name)) : readLua(name);
  const text = WITHOUT_PRELUDE.includes(name) ? source : withPrelude(source);
  return { text, digest: createHash('sha1').update(text).digest('hex') };
}

/** The last argument is the deadline. The script returns the time and its result, or only the time if it is late. */
function withDeadline(transition: string): string {
  return `if now > tonumber(table.remove(ARGV)) then
  return { now }
end
local function in_time()
${transition}
end
return { now, in_time() }`;
}

function withPrelude(transition: string): string {
  return `${prelude}
local function transition()
${transition}
end
local result = refusal or transition()
append_changes()
return result`;
}

function readLua(name: string): string {
  return readFileSync(new URL(`./lua/${name}.lua`, import.meta.url), 'utf8');
}
