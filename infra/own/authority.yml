# Trusts the certificate authorities in a PEM file for PostgreSQL, Redis, Kafka and mail, besides the public ones. In .env:
#   COMPOSE_FILE=docker-compose.yml:infra/own/postgres.yml:infra/own/authority.yml
#   CA_FILE=./ca.pem
x-trusting: &trusting
  environment:
    NODE_EXTRA_CA_CERTS: /etc/seatlog/ca.pem
  volumes:
    - type: bind
      source: ${CA_FILE:?set it to a PEM file that all users may read, such as ./ca.pem}
      target: /etc/seatlog/ca.pem
      read_only: true

services:
  booking-api: *trusting
  reservation-worker: *trusting
  outbox-relay: *trusting
  fulfilment: *trusting
  event-statistics: *trusting
  seat-projector: *trusting
  console: *trusting
  stage: *trusting
  seatlog: *trusting
  provision: *trusting
  backup: *trusting
  restore: *trusting
