# The buyers rise to 40 per second, stay there for twelve seconds, and then decay. Half of them want two seats, and
# the database needs 40 ms for each. That is 40 × 1.5 × 0.04 = 2.4 seconds of work per second, so it takes three workers.
# Put in the figures of your own sale.
question: What does the on-sale need to hold?
stages: [1s:0-40, 12s:40, 4s:40-2]
work-per-seat: 40ms
workers: 3
partitions: 6
warm-up: 1
seed: 1

questions:
  size:
    question: How many workers and partitions give 99 % of the buyers their ticket within two seconds?
    workers: [2, 3]
    partitions: [2, 6]
    threshold: confirmP99Ms<2s

  # One worker would need long for the whole burst, and a shorter one shows the same.
  key:
    question: Which key of the records keeps up with the buyers, the seat or the event?
    stages: [1s:0-40, 5s:40, 2s:40-2]
    key: [seat, event]
    threshold: confirmP99Ms<2s

  # The followers get no data for a second, and then their leader dies. Buyers wait with either value, so only a lost
  # order should decide.
  acks:
    question: Which acks lose no order when a leader dies?
    acks: [1, all]
    fault: [hold-followers@11s, kill-leader]
    threshold: [confirmP50Ms<15s, failedBuyerShare<50%]

  # The other brokers notice a crash at once.
  failover:
    question: What does a killed leader cost at the peak?
    brokers: 3
    fault: kill-leader@4s
    threshold: [noTicketMs<2s, confirmP99Ms<4s]

  # A frozen leader might only be slow, so they wait for its session timeout of five seconds.
  silence:
    question: What does a frozen leader cost at the peak?
    brokers: 3
    fault: pause-leader@4s
    threshold: [noTicketMs<10s, confirmP50Ms<15s, failedBuyerShare<50%]
