import { NotFoundException } from '@nestjs/common';
import type { CatalogueEvent, CatalogueRepository } from '@seatlog/booking-database';

export async function requireEvent(catalogue: CatalogueRepository, eventId: string): Promise<CatalogueEvent> {
  const event = await catalogue.readEvent(eventId);
  if (event === null) throw new NotFoundException(`There is no event ${eventId}.`);
  return event;
}
