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

rate: 20
seconds: 6
warm-up: 0
seed: 1
partitions: 1
# The buyers outwait each fault, so only a lost order or a seat that is sold twice should decide.
patience: 60s
threshold: confirmP99Ms<2m
# The worker commits after it has decided, so an order that is still pending this much later is lost.
settle: 4s

questions:
  # Only one worker reads a partition, and it decides 10 orders per second.
  partitions:
    question: How many partitions confirm more than 20 orders per second?
    partitions: [1, 2, 4]
    workers: 4
    work-per-seat: 100ms
    rate: 30
    seconds: 5
    threshold: confirmedPerSecond>20

  # The followers get no data for a second, and then their leader dies.
  acks:
    question: Which acks lose no order when the leader is killed?
    acks: [1, all]
    seconds: 4
    fault: [hold-followers@1s, kill-leader]

  # Later buyers ask for seats whose locks are gone. The worker dies while it waits for the database with a batch.
  worker:
    question: Does every order get one decision if Redis loses its locks and the worker crashes?
    fault: [flush-redis@2s, pause:postgres:3s@3s, kill:worker@5500ms]

  # The API dies while the broker stands still, so it has orders that no broker has acknowledged.
  api:
    question: Does every accepted order survive a crash of the API?
    seconds: 4
    fault: [pause:broker-1:3s@1s, kill:api@3s]
