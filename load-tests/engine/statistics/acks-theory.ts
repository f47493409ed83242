/**
 * What acks=all adds to the median response time if the brokers are far apart. Pure.
 *
 * The response to a fetch takes a record to a follower, and the follower's next fetch acknowledges it. That is one round
 * trip, and it is all that a record costs if a fetch is waiting at the leader.
 *
 * With at least one order per round trip, no fetch ever waits: each follower comes back once per round trip. A record then
 * first waits for that, for a uniformly distributed share of a round trip. Both followers have come within the share x
 * with the probability x², which is ½ at x = √½. Followers that happen to fetch in step lower that share to ½.
 * The CPU time of the replication is left out.
 */

/** The producer's `maxInFlightRequestsPerConnection`. Further orders queue in the booking API. */
const MAX_IN_FLIGHT = 5;

export interface AcksPrice {
  readonly roundTrips: number;
  readonly ms: number;
  /** At a lower rate, other topics keep the followers busy for an unknown share of the time. At a higher one, orders queue. */
  readonly isMinimum: boolean;
}

/** `ordersPerSecond` are those of one leader, and `distanceMs` is the delay of one direction. */
export function priceOfAcksAll(ordersPerSecond: number, distanceMs: number): AcksPrice {
  const roundTripMs = 2 * distanceMs;
  const perRoundTrip = (ordersPerSecond * roundTripMs) / 1000;
  const roundTrips = perRoundTrip < 1 ? 1 : 1 + Math.SQRT1_2;
  // An order is in flight for up to two round trips.
  return { roundTrips, ms: roundTrips * roundTripMs, isMinimum: perRoundTrip < 1 || 2 * perRoundTrip > MAX_IN_FLIGHT };
}
