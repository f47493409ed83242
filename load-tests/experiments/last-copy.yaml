# "All" means the in-sync replicas, and they can shrink to the leader alone. With min ISR 1, acks=all then acknowledges
# records that exist on one disk, and are lost with it. With min ISR 2, the leader rejects new records instead, and the
# last follower that left the ISR can take over (KIP-966). Without unclean elections, the partition waits for its last
# leader, which may have more. It returns with an empty disk, so the follower with the longest log leads.
question: Is acks=all safe with Kafka's default of min ISR 1?
min-isr: [1, 2]
topic:
  unclean.leader.election.enable: [false, true]
# Late, because rejections start only when the requests from before the pause have timed out.
fault: pause-followers@1s+lose-leader@9s
# Retries would hide the rejections, because they succeed after the fault.
retries: off
partitions: 1
rate: 200
groups: 0
seconds: 10
warm-up: 1
figures: [lostPerAttempt, acked, refused, leaderlessMs]
