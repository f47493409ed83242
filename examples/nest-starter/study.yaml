# `npm run study` starts these commands for each test, with brokers, PostgreSQL, Redis and a payment provider of their own.
question: Does the sale scale, and does it keep every order and every payment?
driver: driver.ts
service:
  set-up: node dist/set-up/main.js
  api: node dist/api/main.js
  worker: HEALTH_PORT=$PORT node dist/worker/main.js
  relay: node dist/relay/main.js
  payment-service: HEALTH_PORT=$PORT node dist/payments/main.js
topic: tickets.orders
group: tickets.worker
results-topic: tickets.decisions
payments: true

# Everything from here on fits any service with processes of these names.
rate: 10
seconds: 4
mix: { pairs: 0.3, fours: 0.2 }
warm-up: 0
seed: 1
partitions: 1
# The buyers outwait each fault, and each must get a response. So the verdict does not depend on the machine's speed.
patience: 60s
threshold: [confirmP99Ms<3m, failedBuyers<1]
# The audit outwaits RETRY_WINDOW_MS, after which an abandoned hold is released.
settle: 60s

questions:
  # The orders of a partition are decided one after the other, and each takes a simulated 250 ms.
  partitions:
    question: How long does a confirmation take with 1 and with 4 partitions?
    partitions: [1, 4]
    workers: 2
    work-per-seat: 250ms
    rate: 12

  # The followers get no data for a second, and then their leader dies.
  acks:
    question: Which acks lose no order when the leader is killed?
    acks: [1, all]
    fault: [hold-followers@1s, kill-leader]
    # Shortens the wait for the orders that acks=1 has lost.
    settle: 10s

  # Later buyers ask for sold seats, which only the database still knows. One worker dies in the middle of an order, so
  # the other takes its partitions over, and later hands them back.
  seats:
    question: Is each seat sold once if Redis forgets everything, and the workers rebalance?
    fault: [flush-redis@2s, kill:worker:1s@2s]
    workers: 2
    partitions: 4
    work-per-seat: 200ms

  redis:
    question: Do buyers get their free seats if Redis stops?
    fault: kill:redis:2s@1s

  # The pause leaves the worker some orders, which it reads when the database is gone.
  database:
    question: Does every order get a decision if the database stops?
    fault: [pause:worker:1500ms@1s, stop-postgres@2s]

  # The same, but the worker dies with the orders that it could not store.
  worker:
    question: Does every order get a decision if the worker crashes before it has stored them?
    fault: [pause:worker:1500ms@1s, stop-postgres@2s, kill:worker@3500ms]

  # One API dies while the broker is down. It has locked seats and held money for orders that no broker has
  # acknowledged, and their buyers retry at the other API.
  api:
    question: Does every order survive the crash of one of two APIs?
    fault: [kill:broker-1:2s@1s, kill:api@2500ms]
    apis: 2

  # The provider is slow, so the payment service dies in the middle of a capture.
  money:
    question: Does each buyer pay once if the relay and the payment service crash, and the provider loses responses?
    fault: [kill:relay@1500ms, kill:payment-service@2500ms]
    provider-latency: 100ms
    provider-faults: { lost: 0.1 }
    partitions: 4
