# With acks=all, a buyer waits for a round trip to the followers, and for a part of another until their next fetch. With
# acks=1 or 0, the buyer does not, but the orders that only the leader has are lost with it.
question: What does acks=all cost a buyer, and what does it save?
partitions: 1
mix: pairs=0
rate: 20
seconds: 7

questions:
  cost:
    question: Which acks respond within 100 ms if the brokers are in two regions?
    acks: [all, 1, 0]
    replica-distance: two-regions
    threshold: p50Ms<100ms

  # The followers get no data for a second, and then their leader dies. Buyers wait with every value, so only a lost
  # order should decide.
  loss:
    question: Which acks lose no order when the leader dies?
    acks: [all, 1]
    fault: [hold-followers:1s@5s, kill-leader]
    threshold: [confirmP50Ms<15s, failedBuyerShare<50%]
