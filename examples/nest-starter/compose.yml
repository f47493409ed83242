# The four services with PostgreSQL, Redis, one Kafka broker and a simulated payment provider.
# All ports are bound to loopback.

x-service: &service
  image: ticket-sale
  # `set-up` builds it.
  pull_policy: never
  init: true
  restart: unless-stopped
  # Longer than DATABASE_DEADLINE_MS, because a shutdown waits for the statements in flight.
  stop_grace_period: 20s
  environment:
    BROKERS: broker:19092
    DATABASE_URL: postgres://postgres@postgres/postgres
    REDIS_URL: redis://redis
    STRIPE_API_BASE: http://provider:8084
    STRIPE_SECRET_KEY: sk_test_simulator
    HOST: 0.0.0.0
    HEALTH_PORT: 3001
  depends_on:
    set-up: { condition: service_completed_successfully }

x-health: &health { interval: 30s, start_period: 5m, start_interval: 1s }

services:
  api:
    <<: *service
    command: [node, dist/api/main.js]
    ports: ['127.0.0.1:${PORT:-3000}:3000']
    healthcheck: { <<: *health, test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/3000'] }

  worker:
    <<: *service
    command: [node, dist/worker/main.js]
    healthcheck: &progress
      <<: *health
      test: [CMD, node, -e, "fetch('http://127.0.0.1:3001/health').then(({ ok }) => process.exit(ok ? 0 : 1))"]

  relay:
    <<: *service
    command: [node, dist/relay/main.js]
    healthcheck: *progress

  payments:
    <<: *service
    command: [node, dist/payments/main.js]
    healthcheck: *progress

  set-up:
    <<: *service
    build: .
    command: [node, dist/set-up/main.js]
    restart: 'no'
    depends_on:
      broker: { condition: service_healthy }
      postgres: { condition: service_healthy }
      redis: { condition: service_healthy }
      provider: { condition: service_healthy }

  # Stands in for Stripe.
  provider:
    build: { context: ., target: provider }
    init: true
    volumes: ['provider-data:/data']
    healthcheck: { <<: *health, test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/8084'] }

  # Containers connect to broker:19092, and the host to localhost:9092.
  broker:
    image: apache/kafka:4.4.0
    environment:
      CLUSTER_ID: q1Sh8x9TQm2vX4cLr7ZbNw
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INTERNAL://0.0.0.0:19092,EXTERNAL://0.0.0.0:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker:19092,EXTERNAL://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      # The log has the only copy of an order that the worker has not read. So each record is synced, and none expires.
      KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: 1
      KAFKA_LOG_RETENTION_MS: -1
    ports: ['127.0.0.1:9092:9092']
    volumes: ['broker-data:/var/lib/kafka/data']
    healthcheck: { <<: *health, test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/19092'] }

  postgres:
    image: postgres:18-bookworm
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
    ports: ['127.0.0.1:5432:5432']
    volumes: ['postgres-data:/var/lib/postgresql']
    healthcheck: { <<: *health, test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres] }

  redis:
    image: redis:7.4-bookworm
    ports: ['127.0.0.1:6379:6379']
    healthcheck: { <<: *health, test: [CMD, redis-cli, ping] }

volumes:
  broker-data:
  postgres-data:
  provider-data:
