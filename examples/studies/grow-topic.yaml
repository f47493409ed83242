# From 6 to 12 partitions, half of the keys move, so a later record of a seat can overtake an earlier one. The booking
# rules therefore remember a cancellation that arrives before its purchase, and reject a record with an old seat epoch.
# Not measured: the seat projector, and a long `METADATA_MAX_AGE_MS`.
question: Can partitions be added during a sale?
fault: add-partitions:12
workers: 2
profile: cancel-and-rebuy
rate: 30
warm-up: 1
# Some seats must have moved, or the test would show nothing. The new partitions wait for a rebalance.
threshold: [seatsInSeveralPartitions>0, lateRejections<=0, confirmP99Ms<15s]
