# Replaces Apache Kafka with Seatlog's broker. In a clone of Seatlog, `docker compose build broker-1` builds its image.
#   docker compose -f compose.yml -f compose.seatlog.yml up --wait

# A project of its own, because the database and the topics belong together.
name: ticket-sale-on-seatlog

services:
  broker:
    image: seatlog-broker:0.17.0
    pull_policy: never
    environment: { KAFKA_LOG_DIRS: /var/lib/seatlog/broker }
    volumes: !override ['broker-data:/var/lib/seatlog/broker']
