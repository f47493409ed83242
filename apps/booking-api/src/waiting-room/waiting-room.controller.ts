import { Controller, Delete, Get, HttpCode, Param, Post, Put, Req, Res } from '@nestjs/common';
import { ApiHeader, ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { eventIdSchema } from '@seatlog/booking';
import { type Place, placeSchema, type QueueStatus, queueStatusSchema } from '@seatlog/contracts';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { ApiProblems } from '../http/api-problems.ts';
import { ClientAddress } from '../http/client-address.ts';
import { ApiBuyerSession, BuyerSession } from '../session/buyer-session.ts';
import { TurnWaits } from './turn-waits.ts';
import { WaitingRoomService } from './waiting-room.service.ts';
import { InLane } from '../http/lanes.ts';

const placeResponse = { status: 200, description: 'Place', standardSchema: placeSchema.meta({ id: 'Place' }) };

@ApiTags('waiting room')
@Controller('waiting-room/:id')
export class WaitingRoomController {
  constructor(
    private readonly waitingRoom: WaitingRoomService,
    private readonly turns: TurnWaits,
  ) {}

  @Get()
  @InLane('express')
  @ApiOperation({
    summary: 'Get the progress of the queue',
    description: 'The same for all buyers, and cacheable. Request your place again when `admitted` reaches its number.',
  })
  @ApiResponse({ status: 200, description: 'Status', standardSchema: queueStatusSchema.meta({ id: 'QueueStatus' }) })
  @ApiProblems('NOT_FOUND', 'SEAT_MAP_WARMING', 'WAITING_ROOM_UNAVAILABLE', 'OVERLOADED')
  status(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): QueueStatus {
    const status = this.waitingRoom.status(eventId);
    void reply.header('cache-control', 'public, max-age=1');
    return status;
  }

  @Put('place')
  @InLane('waiting')
  @ApiOperation({
    summary: 'Take a place in the queue, or get the one that you have',
    description:
      'A session has one place per event. Seats can be bought in the states `not-needed` and `admitted`. ' +
      'While you wait, repeat the request after `poll.checkInMs`, or others may be admitted before you.',
  })
  @ApiHeader({
    name: 'Prefer',
    required: false,
    description: 'With `wait=4`, a buyer in a moving queue gets the response at the turn, or after about 4 s at most.',
  })
  @ApiResponse(placeResponse)
  @ApiBuyerSession()
  @ApiProblems('NOT_FOUND', 'SEAT_MAP_WARMING', 'WAITING_ROOM_UNAVAILABLE', 'OVERLOADED')
  async join(
    @BuyerSession() sessionId: string,
    @ClientAddress() address: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Req() request: FastifyRequest,
  ): Promise<Place> {
    const command = { eventId, sessionId, address, renews: false };
    // This comes before the wait, because it shows that the buyer is present.
    const place = await this.waitingRoom.join(command);
    return (await this.turns.wait(command, request)) ? this.waitingRoom.join(command) : place;
  }

  @Post('place/renewal')
  @InLane('waiting')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Join the queue again',
    description: 'Replaces a place that is `used` or `expired` by one at the end of the queue. Safe to retry.',
  })
  @ApiResponse(placeResponse)
  @ApiBuyerSession()
  @ApiProblems('NOT_FOUND', 'SEAT_MAP_WARMING', 'WAITING_ROOM_UNAVAILABLE', 'OVERLOADED')
  renew(
    @BuyerSession() sessionId: string,
    @ClientAddress() address: string,
    @Param('id', { schema: eventIdSchema }) eventId: string,
  ): Promise<Place> {
    return this.waitingRoom.join({ eventId, sessionId, address, renews: true });
  }

  @Delete('place')
  @InLane('waiting')
  @HttpCode(204)
  @ApiOperation({ summary: 'Give up your place', description: 'The next buyer is admitted sooner.' })
  @ApiResponse({ status: 204, description: 'Done' })
  @ApiBuyerSession()
  @ApiProblems('WAITING_ROOM_UNAVAILABLE', 'OVERLOADED')
  leave(@BuyerSession() sessionId: string, @Param('id', { schema: eventIdSchema }) eventId: string): Promise<void> {
    return this.waitingRoom.leave({ eventId, sessionId });
  }
}
