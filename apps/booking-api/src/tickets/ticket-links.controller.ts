import { Body, Controller, HttpCode, Inject, Post } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { BookingProblem, emailSchema } from '@seatlog/booking';
import { SeatLock } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import { z } from 'zod';
import type { Configuration } from '../configuration.ts';
import { ApiProblems } from '../http/api-problems.ts';
import { ClientAddress } from '../http/client-address.ts';
import { HoldLimits } from '../limits/hold-limits.ts';
import { InLane } from '../http/lanes.ts';

const requestSchema = z
  .object({ email: emailSchema.min(1, 'is required').meta({ examples: ['anna@example.org'] }) })
  .meta({ id: 'TicketLinksRequest' });
const responseSchema = z.object({ status: z.literal('ACCEPTED') }).meta({ id: 'TicketLinksAccepted' });

@ApiTags('tickets')
@Controller()
export class TicketLinksController {
  readonly #knowsAddresses: boolean;

  constructor(
    private readonly seatLock: SeatLock,
    @Inject(CONFIGURATION) configuration: Configuration,
  ) {
    this.#knowsAddresses = new HoldLimits(configuration).knowsAddresses;
  }

  @Post('ticket-links')
  @InLane('arriving')
  @HttpCode(202)
  @ApiOperation({
    summary: 'Have the links to the tickets of an address sent to it',
    description: 'The response is the same whether or not the address has orders, and above the limits on mails.',
  })
  @ApiResponse({ status: 202, description: 'Accepted', standardSchema: responseSchema })
  @ApiProblems('VALIDATION', 'SEAT_LOCK_UNAVAILABLE', 'OVERLOADED')
  async request(
    @Body({ schema: requestSchema }) { email }: z.infer<typeof requestSchema>,
    @ClientAddress() address: string,
  ): Promise<z.infer<typeof responseSchema>> {
    if (await this.seatLock.linkRequests.add({ email, address: this.#knowsAddresses ? address : null })) {
      return { status: 'ACCEPTED' };
    }
    throw new BookingProblem('OVERLOADED', 'Too many requests for links are waiting');
  }
}
