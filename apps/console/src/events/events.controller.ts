import { Body, Controller, HttpCode, Inject, type OnApplicationShutdown, Post, UseGuards } from '@nestjs/common';
import type { BookingDatabase } from '@seatlog/booking-database';
import { DATABASE } from '@seatlog/booking-database/nest';
import { formatProblem } from '@seatlog/event-files';
import { applyEventDefinitions } from '@seatlog/provisioning';
import { type PackedEvent, PackedHall } from '@seatlog/seating-plans/definitions';
import type { EventOutcome, EventPreview, EventUpload } from '@seatlog/contracts';
import { z } from 'zod';
import { OperatorGuard } from '../http/operator.guard.ts';
import { ProblemException } from '../http/problem.filter.ts';
import { UploadReader } from './upload-reader.ts';
import type { CheckedUpload } from './upload-worker.ts';

const MAX_FILES = 10;
const UNCHANGED = 'Nothing was changed.';

const uploadSchema = z.object({
  files: z.array(z.object({ name: z.string().min(1).max(255), base64: z.string() })).max(MAX_FILES),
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

  constructor(@Inject(DATABASE) private readonly database: BookingDatabase) {}

  onApplicationShutdown(): Promise<void> {
    return this.#reader.stop();
  }

  @Post('preview')
  @HttpCode(200)
  async preview(@Body({ schema: uploadSchema }) upload: EventUpload): Promise<EventPreview> {
    const { event, ...read } = await this.#reader.read(upload);
    if (event === null) return { ...read, dryRun: null };
    const [dryRun = null] = await applyEventDefinitions(this.database, [toPacked(event)], { dryRun: true });
    return { ...read, dryRun };
  }

  @Post()
  @HttpCode(200)
  async apply(@Body({ schema: uploadSchema }) upload: EventUpload): Promise<EventOutcome> {
    const { event, eventFile, problems } = await this.#reader.read(upload);
    const invalid = (detail: string) => new ProblemException(422, { code: 'INVALID_EVENT', detail, hint: UNCHANGED });
    if (eventFile.isProposed && upload.text === undefined) throw invalid('The upload has no event file.');
    if (event === null) throw invalid(`${problems.map(formatProblem).join('.\n')}.`);
    const [result] = await applyEventDefinitions(this.database, [toPacked(event)]);
    if (result !== undefined && result.outcome !== 'refused') return result;
    const detail = `The file is refused: ${result?.refusals.join('; ')}.`;
    throw new ProblemException(409, { code: 'EVENT_REFUSED', detail, hint: UNCHANGED });
  }
}

function toPacked({ details, hall }: NonNullable<CheckedUpload['event']>): PackedEvent {
  return { details, hall: new PackedHall(details.eventId, hall) };
}
