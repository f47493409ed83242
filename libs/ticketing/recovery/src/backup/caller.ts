import type { Readable, Writable } from 'node:stream';

/** The command that runs a backup or a restore. */
export interface Caller {
  readonly terminal: {
    readonly stdin: Readable & { readonly isTTY?: boolean };
    readonly stdout: Writable;
    readonly env: Readonly<Record<string, string | undefined>>;
    readonly signal: AbortSignal;
  };
  /** Resolves when the standard output has accepted the data. */
  write(data: Uint8Array): Promise<void>;
  /** Prints a warning, or what the work waits for. */
  note(line: string): void;
}
