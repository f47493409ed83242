import { Controller, Get, Header, Param, Query, type StreamableFile, UseGuards } from '@nestjs/common';
import {
  declaredDetails,
  eventIdSchema,
  formatDetail,
  formatPrice,
  issueKindOf,
  orderNumberOf,
} from '@seatlog/booking';
import { CatalogueRepository, type TicketOrder, TicketRepository } from '@seatlog/booking-database';
import type { OrderFigures } from '@seatlog/contracts';
import { isSimulatedPayment } from '@seatlog/payments';
import { csvFile, type CsvRow, type DecimalMark, decimalMarkSchema } from '@seatlog/service/csv';
import { OperatorGuard } from '../http/operator.guard.ts';
import { requireEvent } from '../http/require-event.ts';

type Figure = keyof OrderFigures;

const COUNTS = { tickets: 'Valid tickets', admitted: 'Admitted', cancelled: 'Cancelled tickets' } as const;
const AMOUNTS = {
  captured: 'Captured by the provider',
  refunded: 'Refunded by the provider',
  repaid: 'Repaid another way',
  boxOfficeTaken: 'Taken at the box office',
  boxOfficeReturned: 'Cancelled at the box office',
} as const;
const FIGURE_COLUMNS = [...Object.values(COUNTS), 'Currency', ...Object.values(AMOUNTS), 'Net'];
const ORDER_COLUMNS = [
  'Order',
  'Placed',
  'Channel',
  'Status',
  'Name',
  'Email',
  'Seats',
  ...FIGURE_COLUMNS,
  'Payment',
  'Note',
];
/** Programs find a column by its heading, so a fork's field must not repeat one. */
const DETAIL_COLUMNS = declaredDetails.map(({ name, label }) =>
  ORDER_COLUMNS.includes(label) ? `${label} (${name})` : label,
);

/**
 * The orders and the totals of an event, for spreadsheets (E23). The orders are streamed in parts, so their number has
 * no limit, but during a sale the rows are not all of the same moment.
 */
@Controller('api/sale/:eventId')
@UseGuards(OperatorGuard)
export class ExportsController {
  constructor(
    private readonly catalogue: CatalogueRepository,
    private readonly tickets: TicketRepository,
  ) {}

  @Get('orders.csv')
  @Header('cache-control', 'no-store')
  async orders(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Query('decimal', { schema: decimalMarkSchema }) decimal: DecimalMark,
  ): Promise<StreamableFile> {
    const { timeZone } = await requireEvent(this.catalogue, eventId);
    // Swedish writes times as `2031-03-01 20:00:00`, which spreadsheets read in every language.
    const times = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
    const parts = await this.tickets.ordersWithFigures(eventId);
    async function* rows(): AsyncIterable<CsvRow[]> {
      for await (const part of parts) yield part.map(([order, figures]) => rowOf(order, figures, times));
    }
    return csvFile([...ORDER_COLUMNS, ...DETAIL_COLUMNS], rows(), decimal);
  }

  @Get('totals.csv')
  @Header('cache-control', 'no-store')
  async totals(
    @Param('eventId', { schema: eventIdSchema }) eventId: string,
    @Query('decimal', { schema: decimalMarkSchema }) decimal: DecimalMark,
  ): Promise<StreamableFile> {
    const { currency } = await requireEvent(this.catalogue, eventId);
    const totals = await this.tickets.readTotals(eventId);
    const sum = (name: Figure): number => totals.reduce((total, each) => total + each[name], 0);
    const rows = [
      ...totals.map((each) => [each.channel, each.orders, ...cellsOf((name) => each[name], currency)]),
      ['total', sum('orders'), ...cellsOf(sum, currency)],
    ];
    return csvFile(['Channel', 'Confirmed orders', ...FIGURE_COLUMNS], [rows], decimal);
  }
}

function rowOf(order: TicketOrder, figures: OrderFigures, times: Intl.DateTimeFormat): CsvRow {
  const { paymentReference } = order;
  const kind = issueKindOf(paymentReference);
  return [
    // Without the `#`, spreadsheets would read `12345e67` as a number.
    `#${orderNumberOf(order.orderId)}`,
    times.format(order.createdAt),
    kind ?? 'online',
    order.status.toLowerCase(),
    order.name ?? '',
    order.email ?? '',
    order.tickets.map(describeTicket).join(' | '),
    ...cellsOf((name) => figures[name], order.currency),
    kind === null ? (paymentReference ?? '') : '',
    isSimulatedPayment(paymentReference) ? 'simulated payment' : '',
    ...declaredDetails.map(({ name }) => formatDetail(order, name)),
  ];
}

function describeTicket({ place, state, admittedAt }: TicketOrder['tickets'][number]): string {
  if (state !== 'cancelled') return place;
  return `${place} (cancelled${admittedAt === null ? '' : ' after its admission'})`;
}

function cellsOf(read: (name: Figure) => number, currency: string): CsvRow {
  const valuesOf = (columns: object): number[] => (Object.keys(columns) as Figure[]).map(read);
  const net = read('captured') - read('refunded') - read('repaid') + read('boxOfficeTaken') - read('boxOfficeReturned');
  const amounts = [...valuesOf(AMOUNTS), net].map((amount) => ({ decimal: formatPrice(amount, currency) }));
  return [...valuesOf(COUNTS), currency, ...amounts];
}
