# A broker that shuts down has its partitions moved without waiting for the followers, so acks=1 can lose records even
# then (KAFKA-20554). The controller notices a killed broker at once, because its kernel closes its connections. A paused
# broker is only silent, so its session must expire. When it resumes, it acknowledges waiting requests with acks=1 before
# it learns of its successor.
# Not measured: a pause beyond the request timeout (`--fault pause-leader:8s`), and Kafka's default timeouts of 9 s per
# session and 30 s per request.
question: How long do writes stop when a leader is shut down, killed or paused, and is a clean shutdown safe?
fault: [stop-leader, kill-leader, pause-leader]
acks: [1, all]
partitions: 3
rate: 500
groups: 0
seconds: 3
warm-up: 1
repeats: 10
figures: [unavailableMs, leaderlessMs, lostPerAttempt]
