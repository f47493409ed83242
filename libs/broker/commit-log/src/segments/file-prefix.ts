import type { FileSystem } from '@seatlog/runtime';
import type { CooperativeTask } from '../cooperative-task.ts';

const CHUNK_BYTES = 1024 * 1024;

/**
 * Replaces a file with a copy of its first `length` bytes. Open handles keep the old contents, and so do sockets:
 * `sendfile` gives them the pages of the file themselves, which a truncation would overwrite with zeros (Z5). The caller
 * must sync the directory. After a crash, the next start removes an incomplete copy.
 */
export function* replaceWithPrefix(files: FileSystem, path: string, length: number): CooperativeTask<void> {
  const source = files.open(path, 'read');
  try {
    const copy = files.open(`${path}.tmp`, 'create');
    try {
      copy.truncate(0);
      const buffer = new Uint8Array(Math.min(CHUNK_BYTES, length));
      for (let position = 0; position < length; position += buffer.length) {
        const count = source.read(buffer, position, 0, Math.min(buffer.length, length - position));
        copy.writeNow([buffer.subarray(0, count)], position);
        yield null;
      }
      yield copy;
    } finally {
      copy.close();
    }
    files.rename(`${path}.tmp`, path);
  } catch (error) {
    files.unlink(`${path}.tmp`);
    throw error;
  } finally {
    source.close();
  }
}
