// A spike for k6, as a second opinion on `seatlog load --crowd`. Each buyer orders one seat on a connection of their own.
//
//     k6 run -e TARGET=http://127.0.0.1:8080 -e EVENT=midsummer-open-air -e RATE=100 -e SECONDS=10 load-tests/k6-spike.js
//     seatlog audit
//
// Outside the demo, set OPERATOR_SECRET, because all buyers otherwise share the limits of one address.
import { fail } from 'k6';
import execution from 'k6/execution';
import http from 'k6/http';
import { Counter, Rate } from 'k6/metrics';

const { TARGET = 'http://127.0.0.1:8080', EVENT = 'midsummer-open-air', OPERATOR_SECRET } = __ENV;
const RATE = Number(__ENV.RATE ?? 100);
const SECONDS = Number(__ENV.SECONDS ?? 10);
const PATIENCE_SECONDS = 10;

const accepted = new Counter('accepted_orders');
const noResponse = new Rate('buyers_without_response');

export const options = {
  noConnectionReuse: true,
  discardResponseBodies: true,
  scenarios: {
    spike: {
      executor: 'constant-arrival-rate',
      rate: RATE,
      duration: `${SECONDS}s`,
      // A waiting buyer occupies a virtual user.
      preAllocatedVUs: Math.ceil(RATE * Math.min(SECONDS, PATIENCE_SECONDS)),
    },
  },
  // A test in which k6 could not send all buyers says nothing about the shop.
  thresholds: { dropped_iterations: ['count==0'], accepted_orders: ['count>0'] },
};

export function setup() {
  const read = (path) => http.get(`${TARGET}${path}`, { responseType: 'text' }).json();
  if (!read('/events').some(({ eventId, test }) => eventId === EVENT && test)) fail(`${EVENT} is not a test event`);
  const free = read(`/events/${EVENT}/seats?form=rows`).rows.flatMap(({ section, row, from, states }) =>
    [...states].flatMap((state, index) => (state === '.' ? [`${section}-${row}-${from + index}`] : [])),
  );
  if (free.length <= RATE * SECONDS) fail(`${EVENT} has only ${free.length} free seats`);
  // k6 copies this for each virtual user, and one string is far cheaper to copy than a list.
  const width = free.reduce((max, { length }) => Math.max(max, length), 0);
  const seats = free.slice(0, RATE * SECONDS + 1).map((seat) => seat.padEnd(width));
  return { seats: seats.join(''), width };
}

export default function ({ seats, width }) {
  const number = execution.scenario.iterationInTest;
  const userId = crypto.randomUUID();
  const order = {
    userId,
    seats: [`${EVENT}:${seats.slice(number * width, (number + 1) * width).trimEnd()}`],
    payment: { method: 'card', cardToken: 'tok_ok' },
  };
  const headers = {
    'content-type': 'application/json',
    'idempotency-key': userId,
    'x-forwarded-for': `10.${(number >> 16) & 255}.${(number >> 8) & 255}.${number & 255}`,
    ...(OPERATOR_SECRET ? { 'x-operator-secret': OPERATOR_SECRET } : {}),
  };
  const url = `${TARGET}/events/${EVENT}/reservations`;
  const { status } = http.post(url, JSON.stringify(order), { headers, timeout: `${PATIENCE_SECONDS}s` });
  accepted.add(status === 202 ? 1 : 0);
  noResponse.add(status === 0);
}
