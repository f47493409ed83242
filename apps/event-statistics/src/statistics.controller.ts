import { Controller, Get, Param, ServiceUnavailableException } from '@nestjs/common';
import { peerTimeout } from '@seatlog/runtime';
import { eventStatistics, type MinuteTotals } from '@seatlog/booking';
import { errorMessage } from '@seatlog/runtime';
import { StoredStatistics } from './stored-statistics.service.ts';

const READ_TIMEOUT_MS = 30_000;

@Controller('statistics')
export class StatisticsController {
  constructor(private readonly stored: StoredStatistics) {}

  @Get(':eventId')
  async minutes(@Param('eventId') eventId: string): Promise<MinuteTotals[]> {
    try {
      return (await this.stored.read([eventId], peerTimeout(READ_TIMEOUT_MS))).minutesOf(eventId);
    } catch (cause) {
      throw new ServiceUnavailableException(`Cannot read ${eventStatistics.name}: ${errorMessage(cause)}`, { cause });
    }
  }
}
