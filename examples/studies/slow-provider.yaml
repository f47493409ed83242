# The latency of a provider makes buyers wait, but costs no order. Its rate limit does cost orders, because each order
# takes two requests. These buyers do not queue. With `--profile queue`, the waiting room admits them at the pace of the
# provider instead.
# Not measured: a latency above the booking API's `PAYMENT_TIMEOUT_MS` (3 s), after which a buyer must ask again, a long
# tail (`--provider-p99`), and faults of the provider.
question: What does a slow payment provider do to a sale?
rate: 30
seconds: 6
warm-up: 1

questions:
  latency:
    question: Does every buyer get a ticket within eight seconds if it takes two?
    provider-latency: 2s
    threshold: [failedBuyers<=0, confirmP99Ms<8s]

  limit:
    question: Which rate limit lets the buyers through?
    provider-limit: [20, 200]
