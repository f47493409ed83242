/** WriteTxnMarkers: appends markers with acks=all. Requests are pipelined, so that they share rounds of replication. */
import { apis } from '@seatlog/kafka-protocol';
import { writeMarkers } from '../transactions/marker-writer.ts';
import { defineHandler } from '../requests/handler.ts';

export const writeTxnMarkers = defineHandler(
  apis.writeTxnMarkers,
  (services) => (request, _context, respond) => writeMarkers(services, request, respond),
  { pipelined: true },
);
