/**
 * Generates the lists of the variables that the demo and Compose pass to the services. Every variable in the schema of a
 * service is passed on, unless it is listed here. The start then says that it is ignored.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { BROWSER_URL_VARIABLES } from '@seatlog/ticketing-stack';
import { brokerDefinitions, configurationSchemas, fieldsOf } from './programs.ts';
import { TRACING_VARIABLES, UPDATE_REFERENCE } from './reference.ts';
import { ofClient } from './variables.ts';

/** These connect the processes, or differ between them, so one value for all would break the shop. */
const CHOSEN_BY_LAUNCHER = [
  /^(HTTP_HOST|HTTP_PORT|SHARED_HTTP_PORT|CLIENT_ID|GROUP_INSTANCE_ID|SEATLOG_PARENT_PID|STAGE_KEY|RETRY_FOR_MS)$/,
  /^(SHOP|MAP|PUBLIC_MAP|CONSOLE|BOOKING_API|STAGE|LAB|BROKER_HTTP|PEER|SEAT_PROJECTOR)_URLS?$/,
  /^PAYMENT_(SIMULATOR_URL|SIMULATOR_PUBLIC_URL|SIMULATOR_SETTINGS|WEBHOOK_URL)$/,
  /_(GROUP|FILE|FOLDER)$/,
  /^OWN_/,
];
/** Only a deployment sets these for provisioning, which uses them in its log. */
const INTERNAL = /^(IGNORED_|SEATLOG_COMMAND$)/;
/** Both read these themselves, to use a server of the user instead of their own. */
const SERVERS = ['BROKERS', 'DATABASE_URL', 'REDIS_URL'];
const OF_STACK = [...SERVERS, 'ALLOW_OTHER_TABLES', ...Object.values(BROWSER_URL_VARIABLES)];
const WITHOUT_SCHEMA = ['SEATLOG_CLUSTER_ONLY', 'CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'];
/** Variables of commands, which Compose sets for its container `seatlog`. */
const OF_COMMANDS = ['SEATLOG_TARGET', 'SEATLOG_COMMAND', 'STAGE_FOLDER', 'BACKUP_FOLDER', 'SHOP_PROXY'];

const isChosen = (name: string): boolean => CHOSEN_BY_LAUNCHER.some((pattern) => pattern.test(name));
const sorted = (names: readonly string[]): string[] => [...new Set(names)].sort();

function variablesByService(): ReadonlyMap<string, string[]> {
  const namesOf = (schema: unknown) => Object.keys(fieldsOf(schema)).filter((name) => !INTERNAL.test(name));
  return new Map([...configurationSchemas()].map(([service, schema]) => [service, namesOf(schema)]));
}

/** Clients read some of these names too, for TLS and SASL. Those are passed on. */
function brokerVariables(): string[] {
  const ofClients = new Set(ofClient());
  const names = Object.keys(brokerDefinitions()).map((name) => `KAFKA_${name.toUpperCase().replaceAll('.', '_')}`);
  return names.filter((name) => !ofClients.has(name));
}

export function demoVariables(): string {
  const services = variablesByService();
  // The demo provisions by itself.
  const ofApps = [...services].flatMap(([service, names]) => (service === 'provision' ? [] : names));
  const all = sorted([...services.values()].flat()).filter((name) => !OF_STACK.includes(name));
  const passed = all.filter((name) => ofApps.includes(name) && !isChosen(name));
  const ignored = sorted([...all.filter((name) => !passed.includes(name)), ...WITHOUT_SCHEMA, ...brokerVariables()]);
  return `${JSON.stringify({ passed, ignored }, null, 2)}\n`;
}

/** Returns docker-compose.yml with new lists. They cannot be in another file, because `extends` would disable `!reset`. */
export function composeFile(): string {
  const services = variablesByService();
  const mapping = (entries: readonly string[]): string =>
    entries.join(', ').replaceAll(/(.{1,112})(?: |$)/g, '    $1\n');
  const lists = [...services].map(([service, names]) => {
    const entries = ['<<: *tracing', ...sorted(names.filter((name) => !isChosen(name) && !SERVERS.includes(name)))];
    return `  ${service}: &of-${service} {\n${mapping(service === 'provision' ? entries.slice(1) : entries)}    }\n`;
  });
  const generated = `# Generated from their schemas. Update with ${UPDATE_REFERENCE}
x-variables:
  tracing: &tracing {
${mapping(TRACING_VARIABLES)}    }
${lists.join('')}  all: &of-all { <<: [
${mapping([...services.keys()].map((service) => `*of-${service}`))}    ] }
`;
  const file = readFileSync(join(repositoryRoot, 'docker-compose.yml'), 'utf8');
  return file.replace(/^# Generated.*?(?=^# End of the generated lists)/ms, () => generated);
}

export function ignoredByCompose(): string {
  const chosen = [...variablesByService().values()].flat().filter(isChosen);
  const ignored = sorted([...chosen, ...WITHOUT_SCHEMA, ...OF_COMMANDS, ...brokerVariables()]);
  return `# Tells provisioning which variables of the shell or of .env have no effect in Compose, so that it can log them.
# Generated. Update with ${UPDATE_REFERENCE}
IGNORED_VARIABLES="
${ignored.map((name) => `\${${name}:+${name}}\n`).join('')}"
`;
}
