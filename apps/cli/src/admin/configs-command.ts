import { type CommandUnknownOpts, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Admin, ConfigEntry, ConfigResource } from '@seatlog/kafka-client';
import { trimSpaces } from '@seatlog/runtime';
import { commaSeparated, type KeyValue, keyValue } from '../arguments.ts';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';
import { alterUser, describeUsers } from './user-configs.ts';

const ENTITY_TYPES = { topics: 'topic', brokers: 'broker', users: 'user' } as const;
/** Name of the resource that holds the defaults of all brokers. */
const DEFAULT_ENTITY = '';

export function addConfigsCommand(program: CommandUnknownOpts, context: Context): void {
  const configs = program
    .command('configs')
    .alias('config')
    .description('describe or alter configs of topics, brokers and SCRAM users');
  addDescribe(configs, context);
  addAlter(configs, context);
}

function entityCommand(parent: CommandUnknownOpts, name: string) {
  return parent
    .command(name)
    .addOption(new Option('--entity-type <type>', 'type of the entity').choices(['topics', 'brokers', 'users']))
    .option('--entity-name <name>', 'name or id of the entity')
    .addOption(new Option('--entity-default', 'defaults of all brokers').conflicts('entityName'))
    .option('-t, --topic <name>', 'short for --entity-type topics --entity-name <name>')
    .option('--broker <id>', 'short for --entity-type brokers --entity-name <id>')
    .option('--user <name>', 'short for --entity-type users --entity-name <name>')
    .option('--broker-defaults', 'short for --entity-type brokers --entity-default');
}

function entityOf(options: ReturnType<ReturnType<typeof entityCommand>['opts']>) {
  const { entityType, entityName, entityDefault, topic, broker, user, brokerDefaults } = options;
  const [entity, ...others] = [
    entityType && { type: ENTITY_TYPES[entityType], name: entityDefault ? DEFAULT_ENTITY : entityName },
    topic && ({ type: 'topic', name: topic } as const),
    broker && ({ type: 'broker', name: broker } as const),
    user && ({ type: 'user', name: user } as const),
    brokerDefaults && ({ type: 'broker', name: DEFAULT_ENTITY } as const),
  ].filter((candidate) => typeof candidate === 'object');
  if (entity !== undefined && others.length === 0) return entity;
  throw new UsageError('exactly one entity is required', 'use --topic <name>, --broker <id> or --entity-type <type>');
}

/** Returns the resource with this name, or all resources of the type. */
async function selectResources(admin: Admin, type: ConfigResource['type'], name?: string): Promise<ConfigResource[]> {
  const names =
    type === 'topic'
      ? (await admin.listTopics()).map((topic) => topic.name)
      : [...(await admin.describeCluster()).brokers.map(({ id }) => String(id)), DEFAULT_ENTITY];
  if (name === undefined) return names.map((name) => ({ type, name }));
  if (names.includes(name)) return [{ type, name }];
  const listing = type === 'topic' ? 'seatlog topics list' : 'seatlog doctor';
  throw new OperationError(`${type} ${name} does not exist`, `check the name with \`${listing}\``);
}

function addDescribe(parent: CommandUnknownOpts, context: Context): void {
  entityCommand(parent, 'describe')
    .description('print the configs that were set at run time')
    .option('--all', 'also print static configs and defaults')
    .action(async (options) => {
      const { type, name } = entityOf(options);
      if (type === 'user') return describeUsers(context, name);
      const admin = await context.admin();
      const descriptions = await admin.describeConfigs(await selectResources(admin, type, name));
      const resources = descriptions.map(({ resource, entries }) => ({
        ...resource,
        configs: entries
          .filter(({ source }) => options.all || source === dynamicSource(resource))
          .sort((a, b) => (a.name < b.name ? -1 : 1)),
      }));
      const lines = resources.flatMap(({ name, configs }) => [
        name === DEFAULT_ENTITY
          ? 'Default configs for brokers in the cluster are:'
          : `${options.all ? 'All' : 'Dynamic'} configs for ${type} ${name} are:`,
        ...configs.map(configLine),
      ]);
      await context.result('configs.describe', { resources }, lines);
    });
}

function addAlter(parent: CommandUnknownOpts, context: Context): void {
  entityCommand(parent, 'alter')
    .description('set or delete configs')
    .option('--add-config <pairs>', 'configs to set; put lists in brackets: a=1,b=[x,y]', configList)
    .option('--delete-config <names>', 'configs to reset to their defaults', commaSeparated)
    .option('--dry-run', 'only validate the change')
    .action(async ({ addConfig = [], deleteConfig = [], dryRun = false, ...options }) => {
      const { type, name } = entityOf(options);
      if (name === undefined) throw new UsageError('missing entity', 'add --entity-name <name> or --entity-default');
      const changes = new Map<string, string | null>([
        ...deleteConfig.map((config) => [config, null] as const),
        ...addConfig,
      ]);
      if (changes.size === 0) throw new UsageError('nothing to alter', 'add --add-config or --delete-config');
      if (type === 'user') {
        await alterUser(context, name, changes, dryRun);
      } else {
        const admin = await context.admin();
        await selectResources(admin, type, name);
        await admin.alterConfigs([{ resource: { type, name }, set: Object.fromEntries(changes) }], {
          validateOnly: dryRun,
        });
      }
      const subject =
        name === DEFAULT_ENTITY ? 'default config for brokers in the cluster' : `config for ${type} ${name}`;
      await context.result('configs.alter', { dryRun, type, name, configs: [...changes.keys()] }, [
        `${dryRun ? 'Would update' : 'Completed updating'} ${subject}.`,
      ]);
    });
}

function configList(text: string, previous: readonly KeyValue[] = []): readonly KeyValue[] {
  const items = splitOutsideBrackets(text).filter((item) => trimSpaces(item) !== '');
  if (items.slice(1).some((item) => !item.includes('='))) {
    throw new InvalidArgumentError(
      'A comma separates configs. Put a list in brackets: cleanup.policy=[compact,delete].',
    );
  }
  const pairs = items.flatMap((item) => keyValue(item));
  return [...previous, ...pairs.map(([name, value]): KeyValue => [name, value.replace(/^\[(.*)\]$/, '$1')])];
}

/** A comma is part of a value if the next bracket is a closing one. */
function splitOutsideBrackets(text: string): string[] {
  const items: string[] = [];
  let end = text.length;
  let isInside = false;
  for (let index = text.length - 1; index >= 0; index--) {
    if (text[index] === '[' || text[index] === ']') isInside = text[index] === ']';
    if (text[index] !== ',' || isInside) continue;
    items.push(text.slice(index + 1, end));
    end = index;
  }
  return [text.slice(0, end), ...items.reverse()];
}

function dynamicSource({ type, name }: ConfigResource): string {
  if (type === 'topic') return 'DYNAMIC_TOPIC_CONFIG';
  return name === DEFAULT_ENTITY ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
}

function configLine({ name, value, sensitive, synonyms }: ConfigEntry): string {
  const sources = synonyms.map((synonym) => `${synonym.source}:${synonym.name}=${synonym.value}`);
  return `  ${name}=${value} sensitive=${sensitive} synonyms={${sources.join(', ')}}`;
}
