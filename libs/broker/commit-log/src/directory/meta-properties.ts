import { type FileSystem, readFileIfExists } from '@seatlog/runtime';
import { parseLines } from 'dot-properties';
import { assertKnownVersion } from '../format-version.ts';
import { LogError } from '../log-error.ts';

/** Contents of `meta.properties`, version 1, as in Kafka: the owner of a log directory. */
export interface MetaProperties {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: string | null;
}

const FILE_NAME = 'meta.properties';
const VERSION = 1;

/** Returns null if the file does not exist. Throws LOG_DIRECTORY_FOREIGN if it is malformed. */
export function readMetaProperties(files: FileSystem, directory: string): MetaProperties | null {
  const bytes = readFileIfExists(files, `${directory}/${FILE_NAME}`);
  if (bytes === null) return null;
  const pairs = parseLines(new TextDecoder().decode(bytes)).filter((line) => typeof line !== 'string');
  const properties = new Map(pairs.map(([name, value = '']) => [name, value.trim()]));
  assertKnownVersion(`${directory}/${FILE_NAME}`, Number(properties.get('version')), VERSION);
  const clusterId = properties.get('cluster.id');
  const nodeId = properties.get('node.id') ?? properties.get('broker.id');
  if (clusterId === undefined || nodeId === undefined || !/^\d+$/.test(nodeId)) {
    throw new LogError('LOG_DIRECTORY_FOREIGN', `${directory}/${FILE_NAME} does not name a cluster.id and a node.id`);
  }
  return { clusterId, nodeId: Number(nodeId), directoryId: properties.get('directory.id') ?? null };
}

export function writeMetaProperties(files: FileSystem, directory: string, meta: MetaProperties): void {
  const lines = [`cluster.id=${meta.clusterId}`, `node.id=${meta.nodeId}`, `version=${VERSION}`];
  if (meta.directoryId !== null) lines.push(`directory.id=${meta.directoryId}`);
  const text = `#\n${lines.sort().join('\n')}\n`;
  files.replaceFile(`${directory}/${FILE_NAME}`, new TextEncoder().encode(text));
}

export function assertOwnDirectory(
  directory: string,
  found: MetaProperties,
  own: { clusterId: string; nodeId: number },
): void {
  if (found.clusterId !== own.clusterId)
    throw foreignDirectoryError(directory, 'cluster.id', found.clusterId, own.clusterId);
  if (found.nodeId !== own.nodeId)
    throw foreignDirectoryError(directory, 'node.id', String(found.nodeId), String(own.nodeId));
}

function foreignDirectoryError(directory: string, field: string, found: string, own: string): LogError {
  return new LogError(
    'LOG_DIRECTORY_FOREIGN',
    `${directory} belongs to ${field} ${found}, but this broker has ${field} ${own}`,
  );
}
