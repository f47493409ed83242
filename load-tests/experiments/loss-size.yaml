# acks=1 loses the records since the last fetch of the next leader. That is at most the rate times the duration of a
# fetch cycle, and half of that on average. A cycle includes waiting for a core, so a busy machine loses more.
# Not measured: limited bandwidth, with which the lag would keep growing.
question: How many records does acks=1 lose?
acks: [1, all]
rate: [1000, 5000]
fault:
  - slow-followers:0ms+kill-leader
  - slow-followers:5ms+kill-leader
  - slow-followers:20ms+kill-leader
  - slow-followers:50ms+kill-leader
  - slow-followers:100ms+kill-leader
baseline: { acks: 1, fault: slow-followers:20ms+kill-leader }
partitions: 1
record-bytes: 100
groups: 0
seconds: 2
warm-up: 1
figures: [lostPerAttempt]
