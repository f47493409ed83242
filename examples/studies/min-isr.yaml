# Both followers freeze until the ISR has only the leader, which then dies and loses its disk. With min ISR 1, acks=all
# accepts orders that only this leader has, and they are lost. With 2, their buyers get an error instead. With either
# value, some buyers also fail while there is no leader. The controller is a process of its own here, and keeps running.
question: What do min.insync.replicas 1 and 2 each lose and refuse?
min-isr: [1, 2]
partitions: 1
mix: pairs=0
rate: 10
seconds: 22
# The worker is down meanwhile, because an order that it has stored in the database survives the loss of the log.
fault: [kill:reservation-worker:10s@2s, pause-followers@2s, lose-leader]
# Buyers wait or fail with either value, so only a lost order should decide.
threshold: [confirmP50Ms<15s, failedBuyerShare<50%]
