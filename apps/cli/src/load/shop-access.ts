import { findDemoAt, withoutGhostBuyers } from '@seatlog/demo';
import type { ShopAccess } from '@seatlog/load-tests';
import { externalServices, readRunningStack, readSimulated } from '@seatlog/ticketing-stack';
import { bareValue, inputAt, parseChoice } from '@seatlog/runtime';
import { UsageError } from '../failures.ts';

/** If the target is the demo of this machine, its folder has what the variables would otherwise name. */
export function accessTo(target: string, scope: string | undefined, env: NodeJS.ProcessEnv): ShopAccess {
  const check = scope === undefined ? undefined : inputAt('--check', () => parseChoice(scope, ['outside', 'full']));
  const demo = findDemoAt(target, env['STAGE_FOLDER']);
  const { databaseUrl, redisUrl, brokers } = externalServices(env);
  const endpoints = demo?.endpoints ?? (databaseUrl && redisUrl && brokers ? { databaseUrl, redisUrl, brokers } : null);
  const stores = endpoints
    ? { endpoints, quietly: <Result>(audit: () => Promise<Result>) => withoutGhostBuyers(endpoints, audit) }
    : undefined;
  const stageFolder = demo?.dataDirectory ?? env['STAGE_FOLDER'];
  if (check === 'full' && stores === undefined)
    throw new UsageError('--check full needs the stores of the shop', 'set DATABASE_URL, REDIS_URL and BROKERS');
  return {
    operatorSecret: bareValue(env['OPERATOR_SECRET'] ?? '') || demo?.endpoints.operatorSecret,
    stores: check === 'outside' ? undefined : stores,
    databaseUrl: demo?.endpoints.databaseUrl ?? (check === 'outside' ? undefined : stores?.endpoints.databaseUrl),
    brokers: demo?.endpoints.brokers ?? brokers,
    simulated: stageFolder ? () => readSimulated(stageFolder) : undefined,
    sharesMachine: isServiceInCompose(target, env),
    mapUrl: mapUrlOf(target, demo, env),
    pids: demo && (() => readRunningStack(demo.dataDirectory)?.processes ?? {}),
  };
}

function mapUrlOf(target: string, demo: ReturnType<typeof findDemoAt>, env: NodeJS.ProcessEnv): string | undefined {
  return isServiceInCompose(target, env) ? 'http://seat-projector:8080' : demo?.endpoints.apps['seat-projector'];
}

/** In Compose, `STAGE_FOLDER` is set, and the target is the name of a service. */
function isServiceInCompose(target: string, env: NodeJS.ProcessEnv): boolean {
  return Boolean(env['STAGE_FOLDER']) && /^[\w-]+$/.test(URL.parse(target)?.hostname ?? '');
}
