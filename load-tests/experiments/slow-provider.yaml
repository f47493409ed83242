# The latency of a provider makes buyers wait, but costs no order. Its rate limit does cost orders, because each order
# takes two requests. These buyers neither retry nor queue. With `--profile queue`, the waiting room admits them at the
# pace of the provider instead.
question: What does a slow payment provider do to a sale?
level: ticketing
provider: simulated
provider-latency: [0, 2000]
provider-limit: [0, 100]
rate: 150
# Each order that waits for the provider occupies a connection.
connections: 2048
seconds: 10
figures: [acked, refused, p50Ms, p95Ms, toRowP50Ms]
