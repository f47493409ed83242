# A producer cannot distinguish a lost request from a lost response, so it sends the batch again. With idempotence, the
# leader recognizes the sequence number and returns the original offset. Reordering needs a batch that fails while a
# later one succeeds.
# Not measured: the cost at `--rate max`, and a producer that restarts, which gets a new id.
question: What does idempotence prevent, and what does it cost?
idempotence: [on, off]
transactions: [off, on]
in-flight: [1, 5]
fault: [none, lost-responses, corrupt-requests]
partitions: 3
rate: 1000
groups: 0
seconds: 3
warm-up: 1
figures: [ratePerSecond, p50Ms, cpuMsPerThousand]
