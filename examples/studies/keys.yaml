# Records are in order only within a partition. The keys `section` and `event` keep the order per seat, but limit how
# many workers can share a sale. With `user`, a purchase could overtake the cancellation of the previous buyer. The seat
# lock prevents that, because the worker frees a seat in Redis only after it has stored the cancellation.
# Not measured: the throughput of a hot partition, and a seat lock that expires or is lost while the workers lag.
question: What if the key of a record were the section, the event or the user instead of the seat?
key: [seat, section, event, user]
workers: 2
profile: cancel-and-rebuy
rate: 30
seconds: 6
warm-up: 1
# A generated section has 5,000 seats, so this hall has two.
seats: 10000
# An even share of six partitions is 17 %.
threshold: [busiestPartitionShare<40%, seatsInSeveralPartitions<=0, lateRejections<=0]
