import {
  type Completion,
  type DirectoryEntry,
  type DiskSpace,
  type FileHandle,
  type FileLock,
  type FileStat,
  type FileSystem,
  FileSystemError,
  type OpenMode,
} from '../file-system.ts';
import { MemoryFile } from './memory-file.ts';
import { type MemoryDisk, MemoryFileHandle, type WriteOutcome } from './memory-file-handle.ts';
import { concatenate, type MemoryFault, type MemoryOperation, poweredOff } from './memory-operation.ts';
import { MemoryDirectory, MemoryTree, namesOf } from './memory-tree.ts';
import { SeededRandom } from './seeded-random.ts';

export interface MemoryFileSystemOptions {
  /** Decides what survives a crash. Default seed 1. */
  readonly random?: SeededRandom;
  /** `immediate`: completions are called synchronously. `held`: they wait for `deliver`. */
  readonly completions?: 'immediate' | 'held';
  /** Capacity for file contents in bytes. Writes beyond it are partial and fail with ENOSPC. */
  readonly capacityBytes?: number;
  /** Finds a file under any case of its name, as macOS does. */
  readonly ignoresCase?: boolean;
}

export interface CrashOptions {
  /** `process`: all writes survive. `power`: unsynced writes may be lost, torn or reordered. */
  readonly type: 'process' | 'power';
  /** Effect of a power failure on unsynced writes: `random` (default) keeps some of them, `lost` drops all of them. */
  readonly unsynced?: 'random' | 'lost';
}

interface HeldCompletion {
  readonly operation: MemoryOperation;
  readonly deliver: () => void;
  /** Applies the part of the operation that survives a crash. */
  readonly abandon: () => void;
}

/**
 * An in-memory disk with a page cache, and with seeded faults and crashes.
 *
 * `crash` crashes the machine immediately. `powerOffAfter` cuts the power at the n-th change from now: then every call
 * throws `EPOWEROFF` and no completion is called, until `crash` restarts the machine. Handles and locks from before a
 * crash are invalid.
 */
export class MemoryFileSystem implements FileSystem {
  /** Called before each operation. Returns the fault to inject, if any. */
  fault: (operation: MemoryOperation) => MemoryFault | undefined = () => undefined;
  completions: 'immediate' | 'held';
  capacityBytes: number;

  readonly #random: SeededRandom;
  readonly #tree: MemoryTree;
  #pending: HeldCompletion[] = [];
  #locks = new Set<string>();
  #generation = 0;
  #changes = 0;
  #powerOffAt = Number.POSITIVE_INFINITY;

  constructor(options: MemoryFileSystemOptions = {}) {
    this.#random = options.random ?? new SeededRandom(1);
    this.#tree = new MemoryTree(options.ignoresCase ?? false);
    this.completions = options.completions ?? 'immediate';
    this.capacityBytes = options.capacityBytes ?? Number.POSITIVE_INFINITY;
  }

  /** Number of changes so far. Repeated runs use it to choose crash points. */
  get changes(): number {
    return this.#changes;
  }

  get heldCompletions(): readonly MemoryOperation[] {
    return this.#pending.map((held) => held.operation);
  }

  /** Performs a held operation, by default the oldest, and calls its completion. */
  deliver(index = 0): void {
    this.#pending.splice(index, 1)[0]?.deliver();
  }

  deliverAll(): void {
    while (this.#pending.length > 0) this.deliver();
  }

  powerOffAfter(changes: number): void {
    this.#powerOffAt = this.#changes + changes;
  }

  get isOff(): boolean {
    return this.#changes > this.#powerOffAt;
  }

  crash(options: CrashOptions): void {
    const random = options.type === 'power' && options.unsynced === 'lost' ? null : this.#random;
    if (random !== null) for (const held of this.#pending) held.abandon();
    this.#pending = [];
    this.#locks = new Set();
    this.#generation += 1;
    this.#powerOffAt = Number.POSITIVE_INFINITY;
    if (options.type === 'power') this.#tree.losePower(random);
  }

  open(path: string, mode: OpenMode): FileHandle {
    this.#requirePower('open', path);
    if (this.#tree.find(path) === null && mode === 'create') {
      this.#change({ name: 'create', path, bytes: 0 });
      this.#tree.put(path, new MemoryFile(), 'open');
    }
    return new MemoryFileHandle(path, this.#tree.file(path, 'open'), this.#disk);
  }

  readFile(path: string): Uint8Array {
    this.#requirePower('read', path);
    const file = this.#tree.file(path, 'read');
    this.#throwFault({ name: 'read', path, bytes: file.size });
    return file.contents.slice();
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    const handle = this.open(`${path}.tmp`, 'create');
    handle.truncate(0);
    handle.writeNow([bytes], 0);
    handle.syncNow();
    this.rename(`${path}.tmp`, path);
    this.syncDirectory(parentOf(path));
  }

  replaceFileInBackground(path: string, bytes: Uint8Array, done: Completion): void {
    this.#inBackground({ name: 'rename', path, bytes: bytes.length }, () => this.replaceFile(path, bytes), done);
  }

  stat(path: string): FileStat | null {
    this.#requirePower('stat', path);
    const node = this.#tree.find(path);
    if (node === null) return null;
    if (node instanceof MemoryDirectory) return { type: 'directory', size: 0, modifiedAt: 0 };
    return { type: 'file', size: node.size, modifiedAt: node.modifiedAt };
  }

  diskSpace(path: string): DiskSpace | null {
    this.#requirePower('stat', path);
    if (this.capacityBytes === Number.POSITIVE_INFINITY) return null;
    return { totalBytes: this.capacityBytes, usableBytes: Math.max(0, this.capacityBytes - this.#usedBytes('/')) };
  }

  readDirectory(path: string): readonly DirectoryEntry[] {
    this.#requirePower('readdir', path);
    return [...this.#tree.directory(path, 'readdir').cached]
      .map(([name, node]) => ({
        name,
        type: node instanceof MemoryDirectory ? ('directory' as const) : ('file' as const),
      }))
      .sort((left, right) => (left.name < right.name ? -1 : 1));
  }

  makeDirectory(path: string): void {
    const names = namesOf(path);
    for (let depth = 1; depth <= names.length; depth += 1) {
      const part = `/${names.slice(0, depth).join('/')}`;
      if (this.#tree.find(part) !== null) continue;
      this.#change({ name: 'mkdir', path: part, bytes: 0 });
      this.#tree.put(part, new MemoryDirectory(), 'mkdir');
    }
  }

  syncDirectory(path: string): void {
    const directory = this.#tree.directory(path, 'fsync');
    this.#change({ name: 'syncDirectory', path, bytes: 0 });
    this.#tree.sync(directory);
  }

  syncDirectoryInBackground(path: string, done: Completion): void {
    this.#inBackground({ name: 'syncDirectory', path, bytes: 0 }, () => this.syncDirectory(path), done);
  }

  rename(from: string, to: string): void {
    this.#change({ name: 'rename', path: from, bytes: 0 });
    this.#tree.rename(from, to);
  }

  unlink(path: string): void {
    if (this.#tree.find(path) === null) return;
    this.#change({ name: 'unlink', path, bytes: 0 });
    this.#tree.put(path, null, 'unlink');
  }

  unlinkInBackground(path: string, done: Completion): void {
    this.#inBackground({ name: 'unlink', path, bytes: 0 }, () => this.unlink(path), done);
  }

  removeDirectory(path: string): void {
    if (this.#tree.directory(path, 'rmdir').cached.size > 0) {
      throw new FileSystemError('ENOTEMPTY', 'rmdir', path, 'directory not empty');
    }
    this.#change({ name: 'rmdir', path, bytes: 0 });
    this.#tree.put(path, null, 'rmdir');
  }

  lock(path: string): FileLock {
    if (this.#locks.has(path)) throw new FileSystemError('ELOCKED', 'lock', path, 'held by this process');
    this.open(path, 'create');
    const locks = this.#locks;
    locks.add(path);
    return { release: () => locks.delete(path) };
  }

  /**
   * Edits a file directly, without faults and crash points, like disk corruption or an operator. The change is durable
   * immediately.
   */
  editFile(path: string, edit: (contents: Uint8Array) => Uint8Array): void {
    const found = this.#tree.find(path);
    const file = found instanceof MemoryFile ? found : new MemoryFile();
    const contents = edit(file.contents.slice());
    file.truncate(0);
    file.write(0, contents);
    file.sync();
    if (found === null) this.#tree.put(path, file, 'editFile');
    this.#tree.syncAll();
  }

  readonly #disk: MemoryDisk = {
    generation: () => this.#generation,
    change: (operation) => this.#change(operation),
    read: (operation) => this.#throwFault(operation),
    write: (file, operation, chunks, position) => this.#write(file, operation, chunks, position),
    sync: (file, path) => this.#sync(file, path),
    inBackground: (operation, action, done) => this.#inBackground(operation, action, done),
    background: (operation, deliver, abandon) => this.#background({ operation, deliver, abandon }),
    random: () => this.#random,
  };

  #write(file: MemoryFile, operation: MemoryOperation, chunks: readonly Uint8Array[], position: number): WriteOutcome {
    this.#requirePower('write', operation.path);
    const bytes = concatenate(chunks);
    this.#changes += 1;
    if (this.isOff) {
      file.write(position, bytes.subarray(0, this.#random.below(bytes.length + 1)));
      throw poweredOff('write', operation.path);
    }
    const fault = this.fault(operation) ?? this.#outOfSpaceFault(file, position + bytes.length);
    if (fault === undefined) {
      file.write(position, bytes);
      return { error: null, written: bytes.length };
    }
    const written = Math.min(fault.written ?? 0, bytes.length);
    file.write(position, bytes.subarray(0, written));
    return { error: faultError(fault, operation), written };
  }

  #outOfSpaceFault(file: MemoryFile, sizeAfter: number): MemoryFault | undefined {
    const growth = Math.max(0, sizeAfter - file.size);
    const freeBytes = this.capacityBytes - this.#usedBytes('/');
    return growth > freeBytes ? { code: 'ENOSPC', written: Math.max(0, freeBytes) } : undefined;
  }

  #usedBytes(path: string): number {
    if (this.capacityBytes === Number.POSITIVE_INFINITY) return 0;
    let total = 0;
    for (const [name, node] of this.#tree.directory(path, 'stat').cached) {
      total += node instanceof MemoryFile ? node.size : this.#usedBytes(`${path}/${name}`);
    }
    return total;
  }

  #sync(file: MemoryFile, path: string): void {
    try {
      this.#change({ name: 'sync', path, bytes: 0 });
    } catch (error) {
      if (!this.isOff) file.failSync();
      throw error;
    }
    file.sync();
  }

  #change(operation: MemoryOperation): void {
    this.#requirePower(operation.name, operation.path);
    this.#changes += 1;
    this.#requirePower(operation.name, operation.path);
    this.#throwFault(operation);
  }

  #throwFault(operation: MemoryOperation): void {
    const fault = this.fault(operation);
    if (fault !== undefined) throw faultError(fault, operation);
  }

  #requirePower(operation: string, path: string): void {
    if (this.isOff) throw poweredOff(operation, path);
  }

  /** Runs the action now or on delivery. If the power fails during the action, the completion is not called. */
  #inBackground(operation: MemoryOperation, action: () => void, done: Completion): void {
    this.#background({
      operation,
      deliver: () => {
        const error = this.#errorOf(action);
        if (!this.isOff) done(error);
      },
      abandon: () => {
        if (this.#random.oneIn(2)) this.#errorOf(action);
      },
    });
  }

  #errorOf(action: () => void): FileSystemError | null {
    try {
      action();
      return null;
    } catch (error) {
      if (error instanceof FileSystemError) return error;
      throw error;
    }
  }

  #background(held: HeldCompletion): void {
    if (this.completions === 'held') this.#pending.push(held);
    else held.deliver();
  }
}

function parentOf(path: string): string {
  return `/${namesOf(path).slice(0, -1).join('/')}`;
}

function faultError(fault: MemoryFault, operation: MemoryOperation): FileSystemError {
  return new FileSystemError(fault.code, operation.name, operation.path, 'injected fault');
}
