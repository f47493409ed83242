/** Lists the HTTP routes of the services for the reference. */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';

export const OPENAPI_FILE = 'tests/compatibility/surface/pins/booking-api.openapi';

const GUARDS: Readonly<Record<string, string>> = { OperatorGuard: 'operator secret', LabModeGuard: 'lab mode' };
/** A decorator with a literal path, the comment above it, and the decorators that follow it. */
const ROUTE = /(?:\/\*\* (.*) \*\/\n +)?@(Get|Post|Put|Patch|Delete)\((?:'(.*)')?\)\n((?: +@.*\n)*)/g;

const read = (file: string): string => readFileSync(join(repositoryRoot, file), 'utf8');

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly summary?: string }>>>>;
}

/** Route and purpose, from the snapshot of the OpenAPI document. */
export function shopRoutes(): string[][] {
  const { paths } = JSON.parse(read(OPENAPI_FILE)) as OpenApi;
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { summary = '' }]) => [`\`${method.toUpperCase()} ${path}\``, summary]),
  );
}

/** Route, guards, comment and file, from the controllers of a service that has no OpenAPI document. */
export function controllerRoutes(service: string): string[][] {
  const files = globSync(`apps/${service}/src/**/*.controller.ts`, { cwd: repositoryRoot });
  return files
    .filter((file) => basename(file) !== 'pages.controller.ts')
    .sort()
    .flatMap((file) => {
      const source = read(file);
      const [, prefix, ofClass = ''] = /@Controller\((?:'(.*)')?\)\n((?:@.*\n)*)/.exec(source) ?? [];
      return Array.from(source.matchAll(ROUTE), ([, comment = '', method = '', path, ofMethod = '']) => [
        `\`${method.toUpperCase()} /${[prefix, path].filter(Boolean).join('/')}\``,
        Object.entries(GUARDS)
          .flatMap(([guard, name]) => ((ofClass + ofMethod).includes(guard) ? [name] : []))
          .join(', '),
        comment,
        `[${basename(file, '.controller.ts')}](../../${file})`,
      ]);
    });
}

const OF_PARTITION: Readonly<Record<string, string>> = {
  segments: 'The segments of the replica.',
  lookup: 'The steps that find the offset: its segment, the entry of the index, and the batches that are read.',
  bytes: 'The batch with the offset, as it is stored. One above 2 MiB gets 413.',
  times: 'When this broker appended and committed the offset, if a client was reading `/events` then.',
};

/** Route and response, for each resource that the broker's pattern accepts. */
export function brokerRoutes(): string[][] {
  const [, resources = ''] =
    /const ROUTE = .*\(([\w|]+)\)\$/.exec(read('libs/broker/server/src/http/partition-routes.ts')) ?? [];
  return resources.split('|').map((resource) => {
    const response = OF_PARTITION[resource];
    if (response === undefined) throw new Error(`Describe the route "${resource}" in ${import.meta.filename}`);
    return [`\`GET /partitions/:topic/:partition/${resource}${resource === 'segments' ? '' : '?offset='}\``, response];
  });
}
