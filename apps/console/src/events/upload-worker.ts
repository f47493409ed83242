/** The thread of `UploadReader`. It responds to each upload with one message. */
import { parentPort } from 'node:worker_threads';
import type { EventPreview, EventUpload } from '@seatlog/contracts';
import { InputError } from '@seatlog/runtime';
import { createSeatingPlan, type EventDetails } from '@seatlog/seating-plans';
import { type HallParts, packEvent } from '@seatlog/seating-plans/definitions';
import { readUpload } from './read-upload.ts';

export interface CheckedUpload extends Omit<EventPreview, 'dryRun' | 'stored'> {
  /** null if there are problems. */
  readonly event: { readonly details: EventDetails; readonly hall: HallParts } | null;
}

/** A text says why the files are no upload of one event. */
export type UploadResponse = CheckedUpload | string;

function respond(upload: EventUpload): UploadResponse {
  try {
    const { event, ...read } = readUpload(upload);
    if (event === null) return { ...read, event, plan: null };
    const { details, hall } = event;
    const plan = createSeatingPlan({ ...details, sections: hall.sections, revision: 0 }, hall);
    return { ...read, event: { details, hall: packEvent(event).hall.parts }, plan };
  } catch (error) {
    if (error instanceof InputError) return `${error.message}.`;
    throw error;
  }
}

parentPort?.on('message', (upload: EventUpload) => parentPort?.postMessage(respond(upload), []));
