import {
  Body,
  Controller,
  Get,
  Header,
  HttpCode,
  Inject,
  NotFoundException,
  type OnApplicationShutdown,
  Param,
  Post,
  UseGuards,
} from '@nestjs/common';
import { eventIdSchema } from '@seatlog/booking';
import { type BookingDatabase, readEvent, readHall, readLogo } from '@seatlog/booking-database';
import { DATABASE } from '@seatlog/booking-database/nest';
import { exportEvent, formatProblem } from '@seatlog/event-files';
import { applyEventDefinitions, summarizeEvent } from '@seatlog/provisioning';
import { type PackedEvent, PackedHall } from '@seatlog/seating-plans/definitions';
import type { EventOutcome, EventPreview, EventUpload, StoredEvent } from '@seatlog/contracts';
import { z } from 'zod';
import { CurrentDatabaseGuard } from '../http/current-database.guard.ts';
import { OperatorGuard } from '../http/operator.guard.ts';
import { ProblemException } from '../http/problem.filter.ts';
import { UploadReader } from './upload-reader.ts';
import type { CheckedUpload } from './upload-worker.ts';

const MAX_FILES = 10;
const UNCHANGED = 'Nothing was changed.';

const fileSchema = z.object({ name: z.string().min(1).max(255), base64: z.string() });
const uploadSchema = z.object({
  files: z.array(fileSchema).max(MAX_FILES),
  formerPlan: fileSchema.optional(),
  revision: z.int().nonnegative().optional(),
  text: z.string().optional(),
  timeZone: z
    .string()
    .regex(/^[\w+/-]{1,64}$/)
    .optional(),
});

@Controller('api/events')
@UseGuards(OperatorGuard)
export class EventsController implements OnApplicationShutdown {
  readonly #reader = new UploadReader();
  /** The event that was previewed last, because the page asks again after each pause in typing. */
  #stored: { readonly eventId: string; readonly value: StoredEvent } | null = null;

  constructor(@Inject(DATABASE) private readonly database: BookingDatabase) {}

  onApplicationShutdown(): Promise<void> {
    return this.#reader.stop();
  }

  @Get(':eventId/files')
  @Header('cache-control', 'no-store')
  async files(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<EventUpload> {
    const event = await readEvent(this.database, eventId);
    if (event === null) throw new NotFoundException(`There is no event ${eventId}.`);
    const details = { ...event, logoFile: (await readLogo(this.database, eventId))?.bytes };
    const files = exportEvent({ details, hall: await readHall(this.database, eventId) });
    return {
      files: Array.from(files, ([name, content]) => ({ name, base64: Buffer.from(content).toString('base64') })),
      revision: event.revision,
    };
  }

  @Post('preview')
  @HttpCode(200)
  async preview(@Body({ schema: uploadSchema }) upload: EventUpload): Promise<EventPreview> {
    const { event, ...read } = await this.#reader.read(upload);
    if (event === null) return { ...read, dryRun: null, stored: null };
    // Before the dry run, so that the revision is never newer than what the preview shows.
    const stored = await this.#readStored(event.details.eventId);
    const [dryRun = null] = await applyEventDefinitions(this.database, [toPacked(event)], { dryRun: true });
    return { ...read, dryRun, stored };
  }

  @Post()
  @UseGuards(CurrentDatabaseGuard)
  @HttpCode(200)
  async apply(@Body({ schema: uploadSchema }) upload: EventUpload): Promise<EventOutcome> {
    const { event, eventFile, problems } = await this.#reader.read(upload);
    const invalid = (detail: string) => new ProblemException(422, { code: 'INVALID_EVENT', detail, hint: UNCHANGED });
    if (eventFile.isProposed && upload.text === undefined) throw invalid('The upload has no event file.');
    if (event === null) throw invalid(`${problems.map(formatProblem).join('.\n')}.`);
    const [result] = await applyEventDefinitions(this.database, [toPacked(event)], { revision: upload.revision });
    if (result !== undefined && result.outcome !== 'refused') return result;
    const detail = `The file is refused: ${result?.refusals.join('; ')}.`;
    throw new ProblemException(409, { code: 'EVENT_REFUSED', detail, hint: UNCHANGED });
  }

  async #readStored(eventId: string): Promise<StoredEvent | null> {
    const details = await readEvent(this.database, eventId);
    if (details === null) return null;
    const { revision } = details;
    if (this.#stored?.eventId !== eventId || this.#stored.value.revision !== revision) {
      const summary = summarizeEvent({ details, hall: await readHall(this.database, eventId) });
      this.#stored = { eventId, value: { revision, summary } };
    }
    return this.#stored.value;
  }
}

function toPacked({ details, hall }: NonNullable<CheckedUpload['event']>): PackedEvent {
  return { details, hall: new PackedHall(details.eventId, hall) };
}
