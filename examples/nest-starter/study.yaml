# `npm run study` starts these commands for each test, with brokers, PostgreSQL and Redis of their own.
question: Does the sale scale, and does it keep every order?
driver: driver.ts
service:
  set-up: node dist/set-up/main.js
  api: node dist/api/main.js
  worker: node dist/worker/main.js
  relay: node dist/relay/main.js
topic: tickets.orders
group: tickets.worker

# Everything from here on fits any service that has an `api` and a `worker`.
rate: 20
seconds: 4
warm-up: 0
seed: 1
partitions: 1
# The buyers outwait each fault, and each must get a response. So the verdict does not depend on the machine's speed.
patience: 60s
threshold: [failedBuyers<1, confirmP99Ms<3m]

questions:
  # Only one worker reads a partition, and it decides 5 orders per second.
  partitions:
    question: How many partitions confirm more than 7 orders per second?
    partitions: [1, 4]
    workers: 4
    work-per-seat: 200ms
    rate: 16
    threshold: [failedBuyers<1, confirmedPerSecond>7]

  # The followers get no data for a second, and then their leader dies.
  acks:
    question: Which acks lose no order when the leader is killed?
    acks: [1, all]
    fault: [hold-followers@1s, kill-leader]
    # Shortens the wait for the orders that acks=1 has lost.
    settle: 10s

  # Later buyers ask for sold seats, which only the database still knows. The worker dies in the middle of an order.
  seats:
    question: Is each seat sold once if Redis and the worker forget everything?
    fault: [flush-redis@2s, kill:worker@2s]
    rate: 10
    work-per-seat: 200ms

  # The pause leaves the worker some orders, which it reads when the database is gone.
  database:
    question: Does every order get a decision if the database stops?
    fault: [pause:worker:1500ms@1s, stop-postgres@2s]

  # The same, but the worker dies with the orders that it could not store.
  worker:
    question: Does every order get a decision if the worker crashes before it has stored them?
    fault: [pause:worker:1500ms@1s, stop-postgres@2s, kill:worker@3500ms]

  # The API dies while the broker is down, so it has locked seats for orders that no broker has acknowledged.
  api:
    question: Does every order survive a crash of the API?
    fault: [kill:broker-1:2s@1s, kill:api@2500ms]
