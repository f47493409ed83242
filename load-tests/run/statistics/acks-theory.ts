/**
 * What acks=all adds to the median response time in milliseconds if the brokers are far apart. Pure.
 *
 * The response to a fetch takes a record to a follower, and the follower's next fetch acknowledges it. That is one round
 * trip, and it is all that a record costs if a fetch is waiting at the leader.
 *
 * With at least one order per round trip, no fetch ever waits: each follower comes back once per round trip. A record then
 * first waits for that, for a uniformly distributed share of a round trip. Both followers have come within the share x
 * with the probability x², which is ½ at x = √½. Followers that happen to fetch in step lower that share to ½.
 * The CPU time of the replication is left out.
 */

/** `ordersPerSecond` are those of one leader, and `distanceMs` is the delay of one direction. */
export function priceOfAcksAll(ordersPerSecond: number, distanceMs: number): number {
  const roundTripMs = 2 * distanceMs;
  return roundTripMs * (ordersPerSecond * roundTripMs < 1000 ? 1 : 1 + Math.SQRT1_2);
}
