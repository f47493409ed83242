/**
 * Reads docker-compose.yml as Docker Compose does, with variables and anchors resolved. The types contain only the
 * fields that the tests use.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';

export const repository = path.resolve(import.meta.dirname, '..', '..');

export interface ComposeHealthCheck {
  readonly test?: readonly string[];
  readonly disable?: boolean;
  readonly interval?: string;
  readonly start_interval?: string;
  readonly timeout?: string;
  readonly retries?: number;
  readonly start_period?: string;
}

export interface Dependency {
  readonly condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
}

export interface Service {
  readonly image: string;
  readonly build?: { readonly context: string; readonly dockerfile: string; readonly target: string };
  readonly profiles?: readonly string[];
  readonly pull_policy?: string;
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  /** Null: taken from the environment of Docker Compose, if it is set there. */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly env_file?: string;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly networks?: readonly string[];
  readonly restart?: string;
  readonly scale?: number;
  readonly init?: boolean;
  readonly stop_grace_period?: string;
  readonly deploy?: { readonly resources?: { readonly limits?: { readonly memory?: string } } };
  readonly healthcheck?: ComposeHealthCheck;
  readonly depends_on?: Readonly<Record<string, Dependency>>;
}

export interface ComposeFile {
  readonly services: Readonly<Record<string, Service>>;
  readonly configs?: Readonly<Record<string, { readonly file: string }>>;
  readonly networks?: Readonly<Record<string, unknown>>;
  readonly volumes?: Readonly<Record<string, unknown>>;
}

/** The variables that overlays require. */
export const OVERLAY_VARIABLES = {
  SHOP_HOST: 'tickets.example.com',
  DATABASE_URL: 'postgres://shop@db.example.com/shop',
  REDIS_URL: 'redis://redis.example.com',
  BROKERS: 'kafka.example.com:9092',
  CA_FILE: './ca.pem',
};

/** The lists of variables use more aliases than the parser allows by default. */
export const YAML_OPTIONS = { merge: true, maxAliasCount: 10_000 };

export function readText(file: string): string {
  return readFileSync(path.join(repository, file), 'utf8');
}

export function readCompose(file: string, variables: Readonly<Record<string, string>> = {}): ComposeFile {
  // These two tags only affect how files are merged.
  const text = readText(file).replaceAll(/^.*!reset null.*$|!reset |!override /gm, '');
  return parse(interpolate(text, variables), environmentAsText, YAML_OPTIONS) as ComposeFile;
}

/** A container gets `48` as text. */
function environmentAsText(key: unknown, value: unknown): unknown {
  if (key !== 'environment') return value;
  const variables = Object.entries((value ?? {}) as Record<string, string | number | boolean | null>);
  return Object.fromEntries(variables.map(([name, one]) => [name, one?.toString() ?? null]));
}

/**
 * Supports `${NAME}`, `${NAME:-default}`, `${NAME:+replacement}`, `${NAME:?message}` and `$$`. Throws for other forms,
 * because the tests would otherwise check a value that no container gets.
 */
export function interpolate(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replace(
    /\$(?:\$|\{(\w+)(?::-([^}]*)|:\+([^}]*)|:\?[^}]*)?\}|)/g,
    (match, name?: string, fallback?: string, replacement?: string, offset = 0): string => {
      if (match === '$$') return '$';
      // Compose parses first, so a whole value that becomes empty is text, and not null.
      const empty = /\w/.test(text.charAt(Number(offset) + match.length)) ? '' : "''";
      if (replacement !== undefined) return variables[name ?? ''] ? replacement : empty;
      const value = name === undefined ? undefined : variables[name] || fallback;
      if (value === undefined) throw new Error(`${match} has no value`);
      return value;
    },
  );
}

export function servicesOf(compose: ComposeFile): readonly (readonly [string, Service])[] {
  return Object.entries(compose.services);
}

/** Returns the services that run an image of this repository, each with the `build` of the service that builds it. */
export function builtServicesOf(compose: ComposeFile): readonly (readonly [string, Service])[] {
  const builders = Object.values(compose.services).filter(({ build }) => build !== undefined);
  return servicesOf(compose).flatMap(([name, service]) => {
    const build = builders.find(({ image }) => image === service.image)?.build;
    return build === undefined ? [] : [[name, { ...service, build }] as const];
  });
}

export interface PublishedPort {
  readonly address: string;
  readonly published: number;
  readonly target: number;
}

/** Accepts only the form `address:published:target`, because a port without an address is open to the network. */
export function parsePublishedPort(text: string): PublishedPort {
  const match = /^([\d.]+):(\d+):(\d+)$/.exec(text);
  const [, address = '', published, target] = match ?? [];
  if (match === null) throw new Error(`${text} must have the form address:published:target`);
  return { address, published: Number(published), target: Number(target) };
}

export interface ServiceEndpoint {
  readonly host: string;
  readonly port: number;
}

/** Returns what a service connects to: `host:port` lists and URLs in its environment. */
export function endpointsOf(service: Service): readonly ServiceEndpoint[] {
  const { BROKERS, DATABASE_URL, REDIS_URL, PAYMENT_SIMULATOR_URL, MAP_URL } = service.environment ?? {};
  const brokers = BROKERS?.split(',').map((address) => new URL(`tcp://${address}`)) ?? [];
  // Addresses on localhost are for browsers.
  const urls = [
    DATABASE_URL,
    REDIS_URL,
    PAYMENT_SIMULATOR_URL,
    MAP_URL?.startsWith('http://localhost:') ? null : MAP_URL,
  ];
  const servers = urls.flatMap((url) => (url ? [new URL(url)] : []));
  return [...brokers, ...servers].map(({ hostname, port }) => ({ host: hostname, port: Number(port) }));
}

export function parseMount(text: string): { readonly volume: string; readonly folder: string } {
  const [volume = '', folder = ''] = text.split(':');
  return { volume, folder };
}
