import { type FileSystem, readFileIfExists } from '@seatlog/runtime';
import { assertKnownVersion } from '../format-version.ts';

/**
 * Contents of Kafka's `.kafka_cleanshutdown` file, which is written last in a clean shutdown and removed before any
 * log is loaded.
 */
export interface CleanShutdown {
  /** Epoch of the broker that shut down; -1 if the file does not contain it. */
  readonly brokerEpoch: number;
}

const FILE_NAME = '.kafka_cleanshutdown';
const VERSION = 0;

/** Returns null if the last shutdown was not clean. Throws LOG_VERSION_UNSUPPORTED. */
export function readCleanShutdownMarker(files: FileSystem, directory: string): CleanShutdown | null {
  const bytes = readFileIfExists(files, `${directory}/${FILE_NAME}`);
  if (bytes === null) return null;
  const { version, brokerEpoch } = parseFields(new TextDecoder().decode(bytes));
  assertKnownVersion(`${directory}/${FILE_NAME}`, Number(version), VERSION);
  return { brokerEpoch: typeof brokerEpoch === 'number' ? brokerEpoch : -1 };
}

export function removeCleanShutdownMarker(files: FileSystem, directory: string): void {
  files.unlink(`${directory}/${FILE_NAME}`);
  files.syncDirectory(directory);
}

export function writeCleanShutdownMarker(files: FileSystem, directory: string, shutdown: CleanShutdown): void {
  const text = JSON.stringify({ version: VERSION, brokerEpoch: shutdown.brokerEpoch });
  files.replaceFile(`${directory}/${FILE_NAME}`, new TextEncoder().encode(text));
}

function parseFields(text: string): { readonly version?: unknown; readonly brokerEpoch?: unknown } {
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === 'object' && parsed !== null ? parsed : {};
  } catch {
    // Older brokers write an empty file.
    return {};
  }
}
