import type { EventSummary } from '@seatlog/contracts';
import { formatStart } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import type { Hall } from '../../seat-map/hall.ts';
import { moveBetween, type Schedule, scheduleOf } from '../schedule.ts';
import { ticketTexts } from '../tickets/tickets-texts.ts';

const POLL_MS = 5000;

const whenOf = ({ startsAt, timeZone }: Schedule): string => formatStart(startsAt, timeZone);

/** Tells a buyer before the payment that the event has moved. They get no mail about it, because they have no order yet. */
export function MoveNotice({ hall, from }: { readonly hall: Hall; readonly from: Schedule }) {
  // A paused map does not report changes of the event.
  const latest = usePolled<EventSummary>(
    hall.status.value === 'paused' ? `/events/${hall.plan.eventId}` : null,
    POLL_MS,
  );
  const to = scheduleOf(latest.value ?? hall.plan);
  const { hasNewDate, hasNewVenue } = moveBetween(from, to);
  if (!hasNewDate && !hasNewVenue) return null;
  const { title } = ticketTexts.moved(
    { ...(hasNewDate && { when: whenOf(from) }), ...(hasNewVenue && { where: from.venue ?? null }) },
    { when: whenOf(to), where: to.venue ?? null },
  );
  return (
    <p class="message alarm" role="alert">
      {title}
    </p>
  );
}
