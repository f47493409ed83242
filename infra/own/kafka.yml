# Uses the cluster in BROKERS instead of three containers. It moves no data. Needs Docker Compose 2.24.4 or later. In .env:
#   COMPOSE_FILE=docker-compose.yml:infra/own/kafka.yml
#   BROKERS=kafka.example.com:9093
# Also set REPLICATION_FACTOR for fewer than three brokers, and KAFKA_SECURITY_PROTOCOL with its KAFKA_SASL_* variables.
services:
  broker-1: { scale: 0 }
  broker-2: { scale: 0 }
  broker-3: { scale: 0 }
  provision:
    environment:
      BROKERS: ${BROKERS:?set it to the addresses of your brokers, or remove infra/own/kafka.yml}
      OWN_KAFKA: with-overlay

  # There is no control room, because its experiments need the brokers of this project.
  stage: { scale: 0 }
  reservation-worker: { command: [node, --enable-source-maps, apps/reservation-worker/dist/main.js] }
  console:
    environment:
      BROKER_HTTP_URLS: !reset null
      STAGE_URL: !reset null
  seatlog:
    environment:
      STAGE_URL: !reset null
      STAGE_FOLDER: !reset null

configs:
  monitored-brokers: { file: infra/monitoring/other-brokers.yml }
