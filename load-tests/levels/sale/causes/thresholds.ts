/** Every threshold of a verdict, with its reason. */

/**
 * Groups of orders, as quantiles. A mean over a group, unlike a quantile, can be divided among the stages. `fastest`
 * leaves out the first twentieth, because a few orders are lucky.
 */
export const BANDS = {
  fastest: [0.05, 0.15],
  typical: [0.4, 0.6],
  slower: [0.75, 0.95],
  slow: [0.95, 1],
  slowest: [0.99, 1],
} as const;
export type Band = keyof typeof BANDS;

/** Fewer buyers do not explain a result. A provider at its limit first delays orders, which buyers notice less. */
export const MIN_SHARES = { failed: 0.005, soldOut: 0.01, limitedByProvider: 0.05, queued: 0.1 };

/** No buyer notices a shorter time. */
export const NOTABLE_MS = 250;

/** Share of a core, or of the machine, at which it is the limit. Scheduling keeps a saturated one below 100 %. */
export const FULL_CPU = 0.85;

/** With fewer cores, a process mostly waits, even if it shares the machine with others. */
export const MIN_COMPUTING_CORES = 0.3;

/** A generator that is this late, and uses this much of a core, is busy itself rather than starved by the shop. */
export const BUSY_GENERATOR = { lateMs: 100, cores: 0.5 };

export const SERVICE = {
  /** A service on the same machine needs less, even for its slowest round trip. */
  minSteadyMs: 25,
  /** In a crowd, the API collects orders for up to 120 ms before it publishes them, which says nothing about the brokers. */
  minPublishInCrowdMs: NOTABLE_MS,
  /** If a typical order waits this long at the gate, the API has a crowd. */
  crowdedGateMs: 5,
  /** A lack of CPU time slows all services alike. Their numbers of round trips differ by less than this factor. */
  factor: 6,
  /** No busy machine explains a longer wait for a single service. */
  minOutlierMs: 1000,
  /** With this share of the time of a response, the other stages do not matter. */
  dominantShare: 0.7,
  /** To save less time, nobody should risk the orders that acks=1 can lose. */
  minSavedMs: 10,
  /** Distance delays every order alike, so the fastest orders take at least this share of the typical time. */
  evenShare: 0.5,
};

/** When brokers that are slow to acknowledge count as busy, instead of far away. */
export const BUSY_BROKERS = {
  /** An acknowledgement waits for a broker at least four times, so this share explains half of it. */
  waitShare: 1 / 8,
  /** Beyond this many partitions for each worker, further ones only make work. */
  partitionsPerWorker: 100,
};

/** When the brokers count as out of service, instead of slow. */
export const OUTAGE = {
  /** Three rounds of the observer. A pause of a busy broker is shorter, and a restart takes longer. */
  minMs: 700,
  /** A follower that keeps up gets a record within a few round trips. */
  minStuckMs: 400,
  /** A crowd that saturates the machine can keep a healthy broker from running for a second. */
  minInCrowdMs: 2000,
  /** Without a sign from the brokers themselves, a shorter wait for them may be a pause of the machine. */
  minLateAckMs: 1500,
  /** The API waits this long for the brokers by default, so an order can fail that much later than their outage. */
  maxFailureDelayMs: 5000,
  /** A failover that the session timeout decides takes this share of it: less a heartbeat, and plus the election. */
  ofSession: { min: 0.5, max: 1.25 },
  /** A shorter or emptier part of the sale does not show what else is slow. */
  minCalm: { ms: 2000, orders: 10 },
};

export const BACKLOG = {
  /** Of the slow orders. The shop's page shows a spinner for that long before buyers worry. */
  behindMs: 2000,
  /** Growth as a share of the orders. Less is the difference between two batches. */
  growthShare: 0.05,
  /** If the slow orders wait less than this many times as long as the fastest, the backlog only filled up at the start. */
  growingSpread: 2.5,
  /** A worker that keeps up has at most one batch waiting behind the current one, and this leaves room for a second. */
  waitingBatches: 2,
  /** About this many round trips lie between the response and the confirmation. */
  tripsPerBatch: 8,
  /** Responses that take this long without a slow service show that the processes wait for the CPU. */
  starvedResponseMs: 125,
};

export const STALL = {
  /** A pause of the garbage collector or of a busy machine is shorter. */
  minMs: 1500,
  /** A query explains a stall if it took this share of it, or if it came close to the statement timeout of 10 s. */
  query: { share: 0.5, nearTimeoutMs: 9000 },
  /** A batch that takes this many times as long as its neighbours is not just large. */
  factor: 4,
  /** After a stall, a worker catches up, so later orders wait less than this multiple of it. */
  recoveryFactor: 1.5,
  /** If the lag stayed below this share of the orders of a stall, they never reached the worker's partition. */
  minLagShare: 1 / 8,
};

export const WORKER = {
  /** In seats per second. A slower worker does not compute all the time, but waits. */
  minComputingPace: 100,
  /** The same on a machine that is so busy that it also delays the responses. */
  minStarvedPace: 40,
  /** Above this share of their busy time in transactions, the workers wait for the database. */
  databaseShare: 0.5,
  /** A worker cannot use the last tenth of its pace, because orders do not arrive evenly. */
  usableShare: 0.9,
  /** Only workers with this share of the busiest one's seats show their pace. The others wait for their partners' seats. */
  busiestShare: 0.9,
  /** Above this multiple of an even share, a worker or a third of the sale has more orders than chance gives it. */
  uneven: 1.2,
  /** Below this time per order, the pauses between batches hide what a worker could do. */
  minWorkMs: 40,
  /** A busier worker has too little idle time to estimate its room from. */
  maxBusyForRoom: 0.7,
  /** A worker that is less busy says too little about its limit, so its room counts as at most ten times the load. */
  minBusyForRoom: 0.1,
  /** The limit of `--workers`. */
  maxCount: 64,
};

/** When one broker, partition, worker or API differs from the others. */
export const MEMBER = {
  /** With fewer samples, one unlucky order would make a member look sick. */
  minSamples: 5,
  /** Members are compared by the mean of this share of their slowest samples, so that a single pause counts too. */
  slowShare: 0.15,
  /** Brokers are compared in this share of the rounds. In the others, even the fastest was slow, so the machine had paused. */
  calmShare: 0.75,
  /** On a busy machine, healthy members differ by less than this factor. */
  factor: 5,
  /** Twice what buyers notice, because the wait for a worker includes the polling of the test. */
  minWaitMs: 2 * NOTABLE_MS,
  /** A worker with more than this multiple of another one's seats may just have too much to do. */
  similarLoad: 1.3,
  /** Unless it also needs this multiple of the time for each seat. */
  slowPace: 2,
  /** A distant broker is the only one behind in two thirds of the cases, because it leads the other partitions. */
  minAloneShare: 1 / 3,
};

/** What a remedy plans beyond the measured need. */
export const RESERVE = {
  /** For buyers who want more seats than the measured ones. A hall is rounded up to `seatStep`. */
  seats: 1.2,
  seatStep: 100,
  /** An order takes an authorization and a capture, and a limit without any reserve delays them. */
  providerRequestsPerOrder: 2.5,
};
