# The leader checks its ISR at intervals of half of `replica.lag.time.max.ms`, so the wait is one to one and a half
# times that limit. The limit is 2 s with factor 0.4, and 5 s with 1. Without new records, a paused follower stays in the
# ISR.
# Not measured: the default limit of 30 s, because the session timeout of 9 s removes a stopped broker first.
question: How long does acks=all wait for a follower that has stopped?
level: replay
replay: stopped-follower
# replica.lag.time.max.ms of 2 and 5 s
time-factor: [0.4, 1]
repeats: 20
figures: [isrShrinkMs]
