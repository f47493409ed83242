# Records are in order only within a partition. The keys `section` and `event` keep the order per seat, but limit how
# many workers can share a sale. With `user`, a purchase could overtake the cancellation of the previous buyer. The seat
# lock prevents that, because the worker frees a seat in Redis only after it has stored the cancellation.
question: What if the key of a record were the section, the event or the user instead of the seat?
key: [seat, section, event, user]
workers: 2
profile: cancel-and-rebuy
rate: 60
warm-up: 1
# An even share of six partitions is 17 %.
threshold: [busiestPartitionShare<35%, seatsInSeveralPartitions<=0, lateRejections<=0]
