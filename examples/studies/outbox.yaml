# The relay claims rows of the outbox, publishes them and deletes them. If it is killed before the last step, its
# successor publishes them again. Idempotence does not prevent that, because the successor has a new producer id. The
# fulfilment service records each refund by its id, and ignores the copy. The audit fails if a refund is paid twice.
# Not measured: several relays, and the calls to a payment provider.
question: What if a cancellation is stored, but the relay dies while it publishes the refund?
fault: kill-relay:4
profile: cancel-and-rebuy
rate: 30
seconds: 20
warm-up: 1
# Whether a kill repeats a message depends on its moment, so that limit only shows the figure.
threshold: [repeatedMessages>=0, refundsDue>0, refundsPaid>0]
