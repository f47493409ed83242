# Only one worker reads a partition, so workers beyond the number of partitions are idle. At 50 ms per seat, a worker
# confirms 20 seats per second, so 60 per second keep three busy all the time. Pass the rate and the work of your own
# sale, and `--mix pairs=0.5` if half of the orders have two seats.
question: How many partitions and workers does the sale need?
rate: 60
work-per-seat: 50ms
workers: [2, 4]
partitions: [2, 4]
mix: pairs=0
seconds: 6
warm-up: 0
