import { once } from 'node:events';
import { dirname, extname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { BadRequestException, PayloadTooLargeException, ServiceUnavailableException } from '@nestjs/common';
import type { EventUpload } from '@seatlog/contracts';
import type { CheckedUpload, UploadResponse } from './upload-worker.ts';

/** Beside this file, as a source or as a bundle. */
const SCRIPT = join(dirname(import.meta.filename), `upload-worker${extname(import.meta.filename)}`);
/** With the console itself, this fits into a container of 512 MiB. */
const HEAP_MIB = 256;
const MAX_WAITING = 3;
/** An organiser who types gets a preview after each pause, and should not wait for a new thread each time. */
const IDLE_TIMEOUT_MS = 120_000;

interface Job extends PromiseWithResolvers<CheckedUpload> {
  readonly upload: EventUpload;
}

/** Reads uploads one by one in a thread, so that a large file neither blocks the console nor exhausts its memory. */
export class UploadReader {
  readonly #waiting: Job[] = [];
  #worker: Worker | null = null;
  #isReading = false;
  #idleTimer: NodeJS.Timeout | undefined;

  read(upload: EventUpload): Promise<CheckedUpload> {
    const job = { upload, ...Promise.withResolvers<CheckedUpload>() };
    // The oldest gives way, because it is most likely the preview of a text that has changed since.
    if (this.#waiting.push(job) > MAX_WAITING)
      this.#waiting.shift()?.reject(new ServiceUnavailableException('Other files are being read. Try again.'));
    if (!this.#isReading) void this.#readAll();
    return job.promise;
  }

  async stop(): Promise<void> {
    clearTimeout(this.#idleTimer);
    const worker = this.#worker;
    this.#worker = null;
    await worker?.terminate();
  }

  async #readAll(): Promise<void> {
    this.#isReading = true;
    clearTimeout(this.#idleTimer);
    for (let job = this.#waiting.shift(); job !== undefined; job = this.#waiting.shift()) {
      await this.#readInThread(job.upload).then(job.resolve, job.reject);
    }
    this.#isReading = false;
    this.#idleTimer = setTimeout(() => void this.stop(), IDLE_TIMEOUT_MS).unref();
  }

  async #readInThread(upload: EventUpload): Promise<CheckedUpload> {
    this.#worker ??= new Worker(SCRIPT, { name: 'uploads', resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB } });
    this.#worker.postMessage(upload, []);
    const [response] = (await once(this.#worker, 'message').catch((error: unknown) => {
      this.#worker = null;
      if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
      const problem = `Reading the files needs more than the console's limit of ${HEAP_MIB} MiB`;
      throw new PayloadTooLargeException(`${problem}. Use the command seatlog events apply.`);
    })) as [UploadResponse];
    if (typeof response === 'string') throw new BadRequestException(response);
    return response;
  }
}
