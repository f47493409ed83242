# One user per service. Strimzi stores its credentials in a secret with the same name. Read and Write imply Describe.
# For Seatlog's own brokers, the pod `provision` creates the same users and secrets from this file.
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: provision
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: '*' }, operations: [Create, Describe] }
      - { resource: { type: topic, name: waiting-room }, operations: [AlterConfigs] }
      - { resource: { type: topic, name: reservation-events }, operations: [AlterConfigs] }
      - { resource: { type: topic, name: reservation-events.dlq }, operations: [AlterConfigs] }
      - { resource: { type: topic, name: refund-events }, operations: [AlterConfigs] }
      - { resource: { type: topic, name: payment-events }, operations: [AlterConfigs] }
      - { resource: { type: topic, name: simulated-payments }, operations: [AlterConfigs] }
      - { resource: { type: topic, name: shop-changes }, operations: [AlterConfigs] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: booking-api
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: reservation-events }, operations: [Write] }
      - { resource: { type: topic, name: simulated-payments }, operations: [Write] }
      - { resource: { type: topic, name: waiting-room }, operations: [Read, Write, Delete] }
      - { resource: { type: group, name: db-writer }, operations: [Describe] }
      - { resource: { type: topic, name: shop-changes }, operations: [Describe] }
      - { resource: { type: group, name: shop-changes }, operations: [Describe] }
      # The timestamps of these records show a restore of the database.
      - { resource: { type: topic, name: refund-events }, operations: [Describe] }
      - { resource: { type: topic, name: payment-events }, operations: [Describe] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: reservation-worker
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: reservation-events }, operations: [Read] }
      - { resource: { type: topic, name: reservation-events.dlq }, operations: [Write] }
      - { resource: { type: group, name: db-writer }, operations: [Read] }
      - { resource: { type: topic, name: shop-changes }, operations: [Read] }
      - { resource: { type: group, name: shop-changes }, operations: [Read] }
      # The timestamps of these records show a restore of the database.
      - { resource: { type: topic, name: refund-events }, operations: [Describe] }
      - { resource: { type: topic, name: payment-events }, operations: [Describe] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: outbox-relay
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: refund-events }, operations: [Write] }
      - { resource: { type: topic, name: payment-events }, operations: [Write] }
      - { resource: { type: topic, name: shop-changes }, operations: [Write] }
      - { resource: { type: topic, name: reservation-events }, operations: [Write] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: refund-notifier
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: refund-events }, operations: [Read] }
      - { resource: { type: group, name: refund-notifier }, operations: [Read] }
      - { resource: { type: topic, name: payment-events }, operations: [Read] }
      - { resource: { type: group, name: payments }, operations: [Read] }
      - { resource: { type: group, name: mail }, operations: [Read] }
      - { resource: { type: topic, name: simulated-payments }, operations: [Read, Write] }
      - { resource: { type: topic, name: reservation-events }, operations: [Describe] }
      - { resource: { type: group, name: db-writer }, operations: [Describe] }
      # The timestamps of these records show a restore of the database.
      - { resource: { type: topic, name: shop-changes }, operations: [Describe] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: seat-projector
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: reservation-events }, operations: [Read] }
      - { resource: { type: topic, name: reservation-events.dlq }, operations: [Read] }
      - { resource: { type: topic, name: refund-events }, operations: [Read] }
      # A projector may have a group of its own, such as seat-map-2.
      - { resource: { type: group, name: seat-map, patternType: prefix }, operations: [Read] }
      - { resource: { type: group, name: db-writer }, operations: [Describe] }
      - { resource: { type: topic, name: seat-states }, operations: [Read, Write] }
      - { resource: { type: group, name: seat-states }, operations: [Read] }
      - { resource: { type: transactionalId, name: seat-states-, patternType: prefix }, operations: [Write] }
      # The timestamps of these records show a restore of the database.
      - { resource: { type: topic, name: shop-changes }, operations: [Describe] }
      - { resource: { type: topic, name: payment-events }, operations: [Describe] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: event-statistics
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: reservation-events }, operations: [Read] }
      - { resource: { type: topic, name: event-statistics }, operations: [Read, Write] }
      - { resource: { type: group, name: event-statistics }, operations: [Read] }
      - { resource: { type: transactionalId, name: event-statistics-, patternType: prefix }, operations: [Write] }
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: console
  labels: { strimzi.io/cluster: seatlog }
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls:
      - { resource: { type: topic, name: '*' }, operations: [Read, DescribeConfigs] }
      - { resource: { type: group, name: '*' }, operations: [Describe] }
      - { resource: { type: cluster }, operations: [DescribeConfigs] }
      - { resource: { type: cluster }, operations: [Describe] }
