import { type FileSystem, readFileIfExists } from '@seatlog/runtime';
import { assertKnownVersion } from '../format-version.ts';

const FILE_NAME = 'partition.metadata';

/** Returns the topic id that the partition was created for; null if the file is missing or malformed. */
export function readTopicId(files: FileSystem, directory: string): string | null {
  const bytes = readFileIfExists(files, `${directory}/${FILE_NAME}`);
  const text = new TextDecoder().decode(bytes ?? undefined);
  assertKnownVersion(`${directory}/${FILE_NAME}`, Number(/^version: (\d+)\n/.exec(text)?.[1]), 0);
  return /^version: 0\ntopic_id: ([A-Za-z0-9_-]{22})\n?$/.exec(text)?.[1] ?? null;
}

export function writeTopicId(files: FileSystem, directory: string, topicId: string): void {
  const file = files.open(`${directory}/${FILE_NAME}`, 'create');
  try {
    file.writeNow([new TextEncoder().encode(`version: 0\ntopic_id: ${topicId}\n`)], 0);
  } finally {
    file.close();
  }
}
