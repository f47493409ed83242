/** Generates the pages in docs/reference from the command tree, the schemas and the routes. */
import { eventJsonSchema } from '@seatlog/event-files';
import { repositoryRoot } from '@seatlog/local-stack';
import type { z } from 'zod';
import {
  brokerDefinitions,
  commandTree,
  type CommandTree,
  configurationSchemas,
  fieldsOf,
  topicConfigNameOf,
} from './programs.ts';
import { brokerRoutes, controllerRoutes, shopRoutes } from './routes.ts';
import { direct, ofClient } from './variables.ts';

export const UPDATE_REFERENCE = 'npm run reference';

/** Variables that are read without a schema. */
const OF_TOOLS: Readonly<Record<string, string>> = {
  BROKERS:
    'Cluster of the Kafka commands (default `localhost:9092`). `demo`, `load` and `audit` use it instead of their own.',
  DATABASE_URL:
    'PostgreSQL that `demo`, `audit` and `dead-letters` use instead of their own. `demo --smoke` ignores it.',
  REDIS_URL: 'Redis that `demo` and `audit` use instead of their own. `demo --smoke` ignores it.',
  ALLOW_OTHER_TABLES: 'Allows creating tables in a `DATABASE_URL` that has tables of other applications.',
  OPERATOR_SECRET: 'With it, `load --target` is exempt from the limits per address.',
  WARM_UP_ORDERS: 'A load test with a crowd passes it to the booking API of its temporary shop.',
  WORKER_GROUP: 'The group of the workers in which `doctor` looks for stuck partitions, if you have renamed it.',
  REFUND_GROUP: 'The same for the group that reads `refund-events`.',
  SEATLOG_LAB_DIR: 'Folder of the runs of `lab` and `load` (default `.data/lab`).',
  XDG_CACHE_HOME:
    'Parent of the folder `seatlog`, in which an installed package keeps downloads and templates (default `~/.cache`).',
  SEATLOG_CLUSTER_ONLY:
    '`true` starts the console without a sale, so without `DATABASE_URL`, `REDIS_URL` and `SHOP_URL`.',
  SEATLOG_MIGRATED:
    'The demo sets it for its services, so that they do not wait for a migration saved since its start.',
  SEATLOG_PARENT_PID: 'Id of a process whose exit shuts a broker down.',
  CLUSTER_ID: "Id of a broker's cluster.",
  KAFKA_CLUSTER_ID: 'Another name of `CLUSTER_ID`.',
  KAFKA_KRAFT_CLUSTER_ID: 'Another name of `CLUSTER_ID`.',
  SEATLOG_TARGET: 'The default of `seatlog load --target`.',
  SEATLOG_COMMAND: 'How reports, hints and the control room spell the command. Default: `npx seatlog`.',
  CONSOLE_URL: 'The address at which browsers reach the console of `seatlog up`, if its port is forwarded.',
  TOKEN_SECRET_FILE: 'Set in Compose, to tell `backup` and `restore` that the shop has a generated secret.',
  EVENTS_FOLDER: 'The event files that `doctor` compares with their events. Compose and Kubernetes set it.',
  BACKUP_FOLDER: 'Folder of the daily backups, whose age and disk `doctor` checks. Compose and Kubernetes set it.',
  SHOP_PROXY: 'Set in Compose to the host of the proxy, which `doctor` visits before it tries `SHOP_URL`.',
  STAGE_URL: 'The supervisor of Compose, whose ghost buyers pause during an audit.',
  STAGE_FOLDER: 'Its data, from which a load test learns what is simulated.',
  OTEL_EXPORTER_OTLP_ENDPOINT: 'Collector to which the services send traces. Setting it turns tracing on.',
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'The same for traces alone, with the full path.',
  OTEL_EXPORTER_OTLP_PROTOCOL: '`http/protobuf` (default), `http/json` or `grpc`.',
  OTEL_EXPORTER_OTLP_HEADERS: 'Headers for the collector, such as `api-key=secret`.',
  OTEL_TRACES_EXPORTER: 'Default: `otlp` if an endpoint is set, else `none`.',
  OTEL_TRACES_SAMPLER: 'Default, also if the sampler or its argument is invalid: `parentbased_always_off`.',
  OTEL_TRACES_SAMPLER_ARG: 'Share of the requests that a ratio sampler traces, such as 0.01.',
  OTEL_SERVICE_NAME: 'Default: the name of the service.',
  OTEL_RESOURCE_ATTRIBUTES: 'Attributes of all spans, such as `deployment.environment.name=staging`.',
  OTEL_SDK_DISABLED: '`true` turns tracing off.',
};

export const TRACING_VARIABLES = Object.keys(OF_TOOLS).filter((name) => name.startsWith('OTEL_'));

/** Variables of tests, and those that a program sets only for its own children. */
const INTERNAL = /^(LAB_|TEST_|SEATLOG_TEST_|SEATLOG_BOOTSTRAP_|DOCKER_HOST)/;

/** Markdown would take `<n>` outside of code for a tag. */
const cell = (text: string): string =>
  text.replaceAll('|', '\\|').replaceAll(/`[^`]*`|</g, (match) => (match === '<' ? '&lt;' : match));

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  if (rows.length === 0) return [];
  return [[head, head.map(() => '---'), ...rows].map((row) => `| ${row.map(cell).join(' | ')} |`).join('\n')];
}

export const page = (title: string, parts: readonly string[]): string =>
  `${[`# ${title}`, `<!-- Generated from the code. Update with ${UPDATE_REFERENCE} -->`, ...parts].join('\n\n')}\n`;

export async function commandsPage(): Promise<string> {
  const program = await commandTree();
  return page('Commands', [
    '[The command line](../cluster.md#the-command-line) explains connections, values, output and exit codes. `--help` adds examples and notes.',
    ...table(
      ['command', 'purpose'],
      program.commands.map((one) => [`[${one.name()}](#seatlog-${one.name()})`, one.description()]),
    ),
    '## Global options',
    '`demo`, `load`, `audit`, `dead-letters` and `lab` do not take them.',
    ...parameters(program),
    ...program.commands.flatMap((command) => sections(command, ['seatlog'])),
  ]);
}

function sections(command: CommandTree, parents: readonly string[]): string[] {
  const path = [...parents, command.name()];
  const description = command.description();
  return [
    `${'#'.repeat(path.length)} ${path.join(' ')}`,
    cell(`${description.charAt(0).toUpperCase()}${description.slice(1)}.`),
    ...parameters(command),
    ...command.commands.flatMap((child) => sections(child, path)),
  ];
}

function parameters(command: CommandTree): string[] {
  const help = command.createHelp();
  const positional = command.registeredArguments.map((argument) => {
    const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
    return [argument.required ? `\`<${name}>\`` : `\`[${name}]\``, help.argumentDescription(argument)];
  });
  const options = help
    .visibleOptions(command)
    .filter(({ long }) => long !== '--help')
    .map((option) => {
      const level = /--level \w+/.exec(option.helpGroupHeading ?? '');
      const condition = option.mandatory ? 'required: ' : level === null ? '' : `with \`${level[0]}\`: `;
      return [`\`${option.flags}\``, condition + help.optionDescription(option)];
    });
  return table(['argument', 'meaning'], [...positional, ...options]);
}

export function variablesPage(): string {
  const undescribed = direct().filter((name) => !INTERNAL.test(name) && !(name in OF_TOOLS));
  if (undescribed.length > 0) throw new Error(`Describe ${undescribed.join(', ')} in ${import.meta.filename}`);
  return page('Environment variables', [
    'Values follow the [rules of the command line](../cluster.md#the-command-line). Durations are in milliseconds unless they\nhave a unit. A service exits with 78 if a value is invalid.',
    '## Services',
    'The demo passes these variables on from the shell, and Compose also from `.env`. Both choose addresses, groups, files and\nbroker configs themselves. If you set such a variable, the demo says at its start that it is ignored, and Compose says so\nin `docker compose logs provision`. The demo does accept the [addresses of forwarded ports](../tour.md#on-another-machine).',
    'A default of – means that the variable is optional. The demo and Compose have other defaults for a few:\n`MAX_HELD_SEATS_PER_ADDRESS=48`, `MAX_SEATS_PER_SESSION=12` and `SEATLOG_LAB=true`.',
    ...table(['variable', 'default', 'services', 'meaning'], serviceRows()),
    '## Commands, brokers and tracing',
    'A broker reads each of [its configs](broker-configs.md) from a variable such as `KAFKA_LOG_DIRS`.',
    ...table(
      ['variable', 'meaning'],
      Object.entries(OF_TOOLS).map(([name, meaning]) => [`\`${name}\``, meaning]),
    ),
    '## TLS and SASL',
    "Services and commands read Kafka's client properties from these variables: `KAFKA_SSL_CA_LOCATION` is\n`ssl.ca.location`. The others need `KAFKA_SECURITY_PROTOCOL`.",
    [...new Set(ofClient())]
      .sort()
      .map((name) => `- \`${name}\``)
      .join('\n'),
  ]);
}

/** Services in which a variable has the same default and meaning share a row. */
function serviceRows(): string[][] {
  const schemas = configurationSchemas();
  const uses = [...schemas].flatMap(([service, schema]) =>
    Object.entries(fieldsOf(schema)).map(([name, field]) => {
      if (field.description === undefined) throw new Error(`Describe ${name} in the schema of ${service}`);
      return { service, name, initial: defaultOf(field), meaning: field.description };
    }),
  );
  const groups = Map.groupBy(uses, ({ name, initial, meaning }) => JSON.stringify([name, initial, meaning]));
  return [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, group]) => {
      const [name, initial = '', meaning = ''] = JSON.parse(key) as string[];
      const services = group.length === schemas.size ? 'all' : group.map(({ service }) => service).join(', ');
      return [`\`${name}\``, initial, services, meaning];
    });
}

function defaultOf(field: z.ZodType): string {
  const { success, data } = field.safeParse(undefined);
  if (!success) return 'required';
  if (data === undefined) return '–';
  return `\`${typeof data === 'string' ? data.replace(`${repositoryRoot}/`, '') : JSON.stringify(data)}\``;
}

export function brokerConfigsPage(): string {
  const code = (text: string | null | undefined): string => (text ? `\`${text}\`` : '');
  const rows = Object.entries(brokerDefinitions())
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { type, defaultText, documentation }]) => [
      code(name),
      type,
      code(defaultText) || '–',
      code(topicConfigNameOf(name)),
      documentation,
    ]);
  return page('Broker configs', [
    'Set a config in the [properties file](../cluster.md#your-own-cluster), or as a variable: `log.dirs` is `KAFKA_LOG_DIRS`.\nThose that begin with `seatlog.` do not exist in Kafka. A broker accepts and ignores\n[further configs of Kafka](../../libs/broker/server/src/config/no-effect.ts).',
    'A config with a topic config is the default of that one. Only these can be changed with `seatlog configs` while the broker\nruns.',
    ...table(['config', 'type', 'default', 'topic config', 'meaning'], rows),
  ]);
}

export function routesPage(): string {
  const head = ['route', 'needs', 'note', 'parameters and body'];
  return page('HTTP routes', [
    'Every service also serves `/health/live`, `/health/ready` and `/metrics`.',
    '## Booking API',
    'A running shop describes the bodies and the errors at `/docs`, and as OpenAPI at `/docs-json`.',
    ...table(['route', 'purpose'], shopRoutes()),
    'The table omits the pages, and the internal routes of [the payment webhook](../../apps/booking-api/src/payments/webhooks.controller.ts),\n[the door](../../apps/booking-api/src/tickets/door.controller.ts), [the box office](../../apps/booking-api/src/box-office/box-office.controller.ts)\nand [the lab](../../apps/booking-api/src/lab/switches.controller.ts).',
    '## Console',
    'Send the operator secret as `Authorization: Bearer <secret>`. With `PROTECT_CONSOLE`, every route needs it. Lab mode is\n`SEATLOG_LAB=true`, which the demo and Compose set. Its routes need the secret too, except for `GET` and for the\nghost buyers and their crowd.',
    ...table(head, controllerRoutes('console')),
    '`/api/lab/*` leads to [the routes of the lab](../../load-tests/server/lab-routes.ts).',
    '## Seat projector and statistics',
    ...table(head, ['seat-projector', 'event-statistics'].flatMap(controllerRoutes)),
    '## Broker',
    'A node serves [its health, metrics and state](../cluster.md#your-own-cluster) on `seatlog.http.listener`. With\n`seatlog.http.records=true`, a broker also shows its own replicas, including records that are not committed. These routes\nneed no login, and respond only under an IP address, a name without a dot, or an advertised name.',
    ...table(['route', 'response'], brokerRoutes()),
  ]);
}

interface JsonSchema {
  readonly description?: string;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
}

export function eventFilePage(): string {
  return page('Event files', [
    '[Sell your own event](../events.md) has an example. `seatlog events init` also writes this schema, with which editors\ncomplete and check the file. `[]` marks a list.',
    ...table(['setting', 'required', 'meaning'], settingRows(eventJsonSchema(), '')),
  ]);
}

function settingRows({ properties = {}, required = [] }: JsonSchema, prefix: string): string[][] {
  return Object.entries(properties).flatMap(([key, setting]) => {
    if (key === '$schema') return [];
    const name = `${prefix}${key}${setting.items === undefined ? '' : '[]'}`;
    const row = [`\`${name}\``, required.includes(key) ? 'yes' : '', setting.description ?? ''];
    return [row, ...settingRows(setting.items ?? setting, `${name}.`)];
  });
}
