# The setup of `npm run demo` in containers. Start it with `docker compose up --wait`. See docs/deployment.md.

name: seatlog

x-process: &process
  init: true
  restart: unless-stopped
  # Containers write only to volumes and /tmp.
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  # The usual share. It is stated, because some engines weigh a container without one higher than one with this value.
  cpu_shares: 1024
  logging: &logging
    driver: json-file
    options: { max-size: 10m, max-file: '3' }

# `up` fails as soon as one container is unhealthy, so these limits allow for a very busy machine. They do not slow down
# a start, because the first successful check ends the start period.
# To give up earlier, add `--wait-timeout SECONDS` to `up`.
# Later checks are rare, because Docker needs far more CPU time to start one than a service needs to respond.
x-health: &health
  interval: 60s
  timeout: 30s
  retries: 3
  start_period: 30m
  start_interval: 2s

# Only `provision`, `broker-1` and `stage` build an image. Several builds of one tag would race, and give it different ids.
# `never` keeps Compose from looking for the images in a registry, and from building them again on each `up`.
# Run `docker compose build` before you first start any other service alone.
x-ticketing: &ticketing
  <<: *process
  image: seatlog-ticketing:0.17.0
  pull_policy: never
  # A service with `volumes` of its own must repeat this one, or it cannot log in to the stores.
  entrypoint: [bash, /app/with-passwords.sh]
  volumes: [&passwords 'passwords:/var/lib/seatlog/passwords:ro']
  networks: [default, stores]
  # A service limits its shutdown to 10 s.
  stop_grace_period: 15s
  # There are no CPU limits, because Docker rejects one above the number of cores.
  deploy: { resources: { limits: { memory: 512m, pids: 128 } } }
  healthcheck:
    <<: *health
    test: [CMD, bash, health-check.sh, 'http://127.0.0.1:8080/health/ready']

# One of three nodes, each broker and controller. Every record is on all of them, so any one can fail.
# There are no `ulimits`, because a container does not start if it asks for more open files than the engine may have.
x-broker: &broker
  <<: *process
  image: seatlog-broker:0.17.0
  pull_policy: never
  # The stagehand lets the control room pause and kill the program after it. A public shop runs that program alone.
  command: [node, libs/platform/local-stack/src/stagehand/main.ts, 'stage:8090', broker, --no-memory-reducer, apps/broker/src/main.ts]
  deploy: { resources: { limits: { memory: 1g, pids: 128 } } }
  # Three times the usual share, because each order waits for the brokers.
  cpu_shares: 3072
  # A broker limits its shutdown to 30 s.
  stop_grace_period: 40s
  healthcheck:
    <<: *health
    test: [CMD, bash, health-check.sh, 'http://127.0.0.1:9404/healthz']

# The same variables as in the images of Apache Kafka. Containers connect to broker-1:19092, the host to localhost:9092.
x-broker-environment: &broker-environment
  KAFKA_PROCESS_ROLES: broker,controller
  # The same for all nodes of a cluster. Use a different one for each cluster.
  KAFKA_CLUSTER_ID: vLh8tY4wS2mQzKc1Jp6XbA
  KAFKA_LISTENERS: INTERNAL://0.0.0.0:19092,EXTERNAL://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker-1:9093,2@broker-2:9093,3@broker-3:9093
  KAFKA_LOG_DIRS: /var/lib/seatlog/broker
  # Syncs each record before it is acknowledged, because a power cut hits all three brokers.
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '1'
  KAFKA_DEFAULT_REPLICATION_FACTOR: '3'
  KAFKA_MIN_INSYNC_REPLICAS: '2'
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3'
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '3'
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '2'
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '6'
  KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: '6'
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0'
  KAFKA_BROKER_SESSION_TIMEOUT_MS: '5000'
  KAFKA_BROKER_HEARTBEAT_INTERVAL_MS: '1000'
  KAFKA_SEATLOG_HTTP_LISTENER: 0.0.0.0:9404

# PostgreSQL and Redis generate their passwords at the first start.
x-store: &store
  init: true
  restart: unless-stopped
  entrypoint: [bash, /etc/seatlog/start-store.sh]
  networks: [stores]
  logging: *logging

# To use a server of your own, set its variable and add its overlay from infra/own.
x-stores: &stores
  BROKERS: ${BROKERS:-broker-1:19092,broker-2:19092,broker-3:19092}
  DATABASE_URL: ${DATABASE_URL:-postgres://seatlog@postgres:5432/seatlog?sslmode=disable}
  KAFKA_SECURITY_PROTOCOL:
  KAFKA_SASL_MECHANISM:
  KAFKA_SASL_MECHANISMS:
  KAFKA_SASL_USERNAME:
  KAFKA_SASL_PASSWORD:
  KAFKA_SASL_JAAS_CONFIG:
  KAFKA_SSL_CA_PEM:
  KAFKA_SSL_CA_LOCATION:
  KAFKA_SSL_CERTIFICATE_PEM:
  KAFKA_SSL_CERTIFICATE_LOCATION:
  KAFKA_SSL_KEY_PEM:
  KAFKA_SSL_KEY_LOCATION:
  KAFKA_SSL_KEY_PASSWORD:
  KAFKA_SSL_TRUSTSTORE_CERTIFICATES:
  KAFKA_SSL_TRUSTSTORE_LOCATION:
  KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN:
  KAFKA_SSL_KEYSTORE_KEY:
  KAFKA_SSL_KEYSTORE_LOCATION:
  KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM:

x-environment: &environment
  <<: *stores
  HTTP_HOST: 0.0.0.0
  HTTP_PORT: '8080'

# With STRIPE_SECRET_KEY, Stripe takes the payments of all events except test events. See docs/payments.md.
x-payments: &payments
  PAYMENT_SIMULATOR_URL: http://payment-simulator:8080

# `seatlog doctor` checks these too.
x-sale: &sale
  MAX_HELD_SEATS_PER_ADDRESS: ${MAX_HELD_SEATS_PER_ADDRESS:-48}
  MAX_SEATS_PER_SESSION: ${MAX_SEATS_PER_SESSION:-12}
  SEATLOG_LAB: &lab ${SEATLOG_LAB:-true}

x-tools: &tools
  <<: *stores
  REDIS_URL: &redis-url ${REDIS_URL:-redis://redis:6379}
  PAYMENT_SIMULATOR_URL: http://payment-simulator:8080
  SEATLOG_TARGET: http://booking-api:8080
  SEATLOG_COMMAND: &seatlog-command docker compose run --rm seatlog
  STAGE_FOLDER: /var/lib/seatlog/stage

x-after-provision: &after-provision
  provision: { condition: service_completed_successfully }
  broker-1: { condition: service_healthy }
  broker-2: { condition: service_healthy }
  broker-3: { condition: service_healthy }
  postgres: { condition: service_healthy }

# The variables that each service takes from the shell or from .env.
# Generated from their schemas. Update with npm run reference
x-variables:
  tracing: &tracing {
    OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL,
    OTEL_EXPORTER_OTLP_HEADERS, OTEL_TRACES_EXPORTER, OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG,
    OTEL_SERVICE_NAME, OTEL_RESOURCE_ATTRIBUTES, OTEL_SDK_DISABLED
    }
  booking-api: &of-booking-api {
    <<: *tracing, BASKET_HOLD_MS, BOOKING_MODE, CATALOGUE_REFRESH_MS, CLIENT_ADDRESS_HEADER, DATABASE_POOL_SIZE,
    DOOR_SECRET, FEATURED_EVENTS, FORMER_TOKEN_SECRETS, GIVE_WAY, LOG_LEVEL, MAX_CONCURRENT_READS,
    MAX_CONCURRENT_RESERVATIONS, MAX_CONNECTIONS, MAX_DRAWN_PLACES_PER_ADDRESS, MAX_FREE_SEATS_PER_ADDRESS,
    MAX_HELD_SEATS_PER_ADDRESS, MAX_HELD_SEATS_PER_CARD, MAX_HELD_SEATS_PER_SESSION, MAX_SEATS_PER_CARD,
    MAX_SEATS_PER_SESSION, METADATA_MAX_AGE_MS, OPERATOR_SECRET, PARTITION_KEY, PAYMENT_RATE_LIMIT,
    PAYMENT_SIMULATOR_SECRET, PAYMENT_TIMEOUT_MS, PRODUCER_ACKS, PUBLIC_SHOP, PUBLISH_LINGER_MS, PUBLISH_TIMEOUT_MS,
    RECONCILE_INTERVAL_MS, REQUEST_LEASE_MS, REQUIRE_SESSION, SEATLOG_LAB, SEAT_LIST_CACHE_MS, SEAT_LOCK_TTL_MS,
    STRIPE_PUBLISHABLE_KEY, STRIPE_SECRET_KEY, STRIPE_WEBHOOK_SECRET, TOKEN_SECRET, WAITING_ROOM,
    WAITING_ROOM_MAX_PACE, WAITING_ROOM_MAX_SHOPPERS, WAITING_ROOM_PACE, WAITING_ROOM_SHOP_PACE,
    WAITING_ROOM_THRESHOLD, WARM_UP_ORDERS
    }
  console: &of-console {
    <<: *tracing, CONSOLE_KEY, DOOR_SECRET, FEATURED_EVENTS, GIVE_WAY, LOG_LEVEL, OPERATOR_SECRET, PARTITION_KEY,
    PROTECT_CONSOLE, PUBLIC_SHOP, SEATLOG_LAB, SEAT_LOCK_TTL_MS
    }
  event-statistics: &of-event-statistics {
    <<: *tracing, GIVE_WAY, LOG_LEVEL, SESSION_TIMEOUT_MS
    }
  fulfilment: &of-fulfilment {
    <<: *tracing, ERASE_CONTACTS_AFTER_MS, GIVE_WAY, LOG_LEVEL, MAIL_FROM, MAX_MAILS_PER_ADDRESS,
    MAX_MAILS_PER_RECIPIENT, METADATA_MAX_AGE_MS, PARTITION_KEY, PAYMENT_CONCURRENCY, PAYMENT_ORPHAN_AGE_MS,
    PAYMENT_RATE_LIMIT, PAYMENT_RECONCILE_INTERVAL_MS, PAYMENT_SETTLEMENT_PERCENT, PAYMENT_SIMULATOR_SECRET,
    PUBLIC_SHOP, SEND_MAIL, SESSION_TIMEOUT_MS, SETTLEMENT_TIMEOUT_MS, SMTP_URL, STRIPE_SECRET_KEY,
    STRIPE_WEBHOOK_SECRET, TOKEN_SECRET
    }
  outbox-relay: &of-outbox-relay {
    <<: *tracing, BATCH_MAX_MESSAGES, LEASE_MS, LOG_LEVEL, METADATA_MAX_AGE_MS, POLL_INTERVAL_MS
    }
  payment-simulator: &of-payment-simulator {
    <<: *tracing, LOG_LEVEL, PAYMENT_RATE_LIMIT, PAYMENT_SIMULATOR_FSYNC, PAYMENT_SIMULATOR_SECRET, WARM_UP_ORDERS
    }
  provision: &of-provision {
    ALLOW_OTHER_TABLES, DOOR_SECRET, LOG_LEVEL, OPERATOR_SECRET, PUBLIC_SHOP, REBUILD_DATABASE, REPLICATION_FACTOR,
    SEED_DEMO_EVENT, TOKEN_SECRET
    }
  reservation-worker: &of-reservation-worker {
    <<: *tracing, BATCH_INTERVAL_MS, BATCH_MAX_RECORDS, LOG_LEVEL, METADATA_MAX_AGE_MS, ORDER_COMPLETION_TIMEOUT_MS,
    PARTITION_KEY, SEAT_LOCK_TTL_MS, SESSION_TIMEOUT_MS
    }
  seat-projector: &of-seat-projector {
    <<: *tracing, CATALOGUE_REFRESH_MS, CONSOLE_KEY, GIVE_WAY, LOG_LEVEL, MAX_VIEWERS, PARTITION_KEY
    }
  all: &of-all { <<: [
    *of-booking-api, *of-console, *of-event-statistics, *of-fulfilment, *of-outbox-relay, *of-payment-simulator,
    *of-provision, *of-reservation-worker, *of-seat-projector
    ] }
# End of the generated lists.

services:
  booking-api:
    <<: *ticketing
    # Sixteen times the usual share of a busy machine. The other services can fall behind and catch up, but the API must
    # respond to each buyer at once. If it is slow, connections pile up in Docker's port proxy until that runs out of files.
    cpu_shares: 16384
    # The files contain generated secrets, for those that are not set.
    # The Dockerfile explains the size of the young generation.
    command: [node, --enable-source-maps, --max-semi-space-size=32, --no-memory-reducer, --env-file-if-exists=/var/lib/seatlog/secrets/token.env, --env-file-if-exists=/var/lib/seatlog/secrets/door.env, --env-file-if-exists=/var/lib/seatlog/secrets/operator.env, apps/booking-api/dist/main.js]
    environment:
      <<: [*environment, *payments, *sale, *of-booking-api]
      REDIS_URL: *redis-url
      MAP_URL: http://localhost:${SEAT_MAP_PORT:-8082}
      SEAT_PROJECTOR_URL: http://seat-projector:8080
      # This name has an address for each instance. `--scale booking-api=3` needs infra/scale or infra/public.
      PEER_URLS: http://booking-api:8080
      CONSOLE_URL: http://localhost:${CONSOLE_PORT:-8081}
    ports: ['127.0.0.1:${BOOKING_API_PORT:-8080}:8080']
    volumes: ['secrets:/var/lib/seatlog/secrets:ro', *passwords]
    depends_on:
      <<: *after-provision
      redis: { condition: service_healthy }
      payment-simulator: { condition: service_healthy }
      # The API stops before these services, so that they can process what it has accepted.
      reservation-worker: { condition: service_started }
      outbox-relay: { condition: service_started }
      fulfilment: { condition: service_started }

  reservation-worker:
    <<: *ticketing
    # Three times the usual share, so that confirmations go on beside a busy API.
    cpu_shares: 3072
    command: [node, libs/platform/local-stack/src/stagehand/main.ts, 'stage:8090', reservation-worker, --enable-source-maps, apps/reservation-worker/dist/main.js]
    environment:
      <<: [*environment, *of-reservation-worker]
      REDIS_URL: *redis-url
    scale: 2
    depends_on:
      <<: *after-provision
      redis: { condition: service_healthy }

  outbox-relay:
    <<: *ticketing
    command: [node, --enable-source-maps, apps/outbox-relay/dist/main.js]
    environment:
      <<: [*environment, *of-outbox-relay]
    depends_on: *after-provision

  fulfilment:
    <<: *ticketing
    command: [node, --enable-source-maps, --env-file-if-exists=/var/lib/seatlog/secrets/token.env, apps/fulfilment/dist/main.js]
    environment:
      <<: [*environment, *payments, *of-fulfilment]
      REDIS_URL: *redis-url
      SHOP_URL: http://localhost:${BOOKING_API_PORT:-8080}
    volumes: ['secrets:/var/lib/seatlog/secrets:ro', *passwords]
    depends_on:
      <<: *after-provision
      redis: { condition: service_healthy }
      payment-simulator: { condition: service_healthy }

  payment-simulator:
    <<: *ticketing
    # Three times the usual share, because each order waits for it.
    cpu_shares: 3072
    command: [node, apps/payment-simulator/src/main.ts]
    environment:
      <<: *of-payment-simulator
      HTTP_HOST: 0.0.0.0
      HTTP_PORT: '8080'
      PAYMENT_SIMULATOR_FOLDER: /var/lib/seatlog/payments
      PAYMENT_SIMULATOR_SETTINGS: '{"latencyMs": ${PAYMENT_LATENCY_MS:-0}}'
      PAYMENT_SIMULATOR_PUBLIC_URL: http://localhost:${PAYMENT_SIMULATOR_PORT:-8084}
      PAYMENT_WEBHOOK_URL: http://booking-api:8080/webhooks/payments
    ports: ['127.0.0.1:${PAYMENT_SIMULATOR_PORT:-8084}:8080']
    # It has a public page, and needs no store.
    networks: [default]
    volumes: ['payment-data:/var/lib/seatlog/payments']
    depends_on:
      provision: { condition: service_completed_successfully }

  event-statistics:
    <<: *ticketing
    command: [node, --enable-source-maps, apps/event-statistics/dist/main.js]
    environment:
      <<: [*environment, *of-event-statistics]
    ports: ['127.0.0.1:${STATISTICS_PORT:-8083}:8080']
    depends_on: *after-provision

  seat-projector:
    <<: *ticketing
    # Six times the usual share, because each shopper waits for the seat map.
    cpu_shares: 6144
    # A sold-out hall of 100,000 seats takes a little more than 512 MiB.
    deploy: { resources: { limits: { memory: 1g, pids: 128 } } }
    command: [node, --enable-source-maps, apps/seat-projector/dist/main.js]
    environment:
      <<: [*environment, *of-seat-projector]
      REDIS_URL: *redis-url
      SHOP_URL: http://localhost:${BOOKING_API_PORT:-8080}
    ports: ['127.0.0.1:${SEAT_MAP_PORT:-8082}:8080']
    depends_on:
      <<: *after-provision
      redis: { condition: service_healthy }

  console:
    <<: *ticketing
    command: [node, --enable-source-maps, --env-file-if-exists=/var/lib/seatlog/secrets/operator.env, --env-file-if-exists=/var/lib/seatlog/secrets/door.env, apps/console/dist/main.js]
    environment:
      <<: [*environment, *of-console]
      SEATLOG_LAB: *lab
      STAGE_URL: http://stage:8080
      SHOP_URL: http://localhost:${BOOKING_API_PORT:-8080}
      CONSOLE_URL: http://localhost:${CONSOLE_PORT:-8081}
      REDIS_URL: *redis-url
      BOOKING_API_URL: http://booking-api:8080
      MAP_URL: http://seat-projector:8080
      PUBLIC_MAP_URL: http://localhost:${SEAT_MAP_PORT:-8082}
      BROKER_HTTP_URLS: http://broker-1:9404,http://broker-2:9404,http://broker-3:9404
    ports: ['127.0.0.1:${CONSOLE_PORT:-8081}:8080']
    volumes: ['secrets:/var/lib/seatlog/secrets:ro', *passwords]
    depends_on:
      <<: *after-provision
      redis: { condition: service_healthy }
      seat-projector: { condition: service_healthy }

  # Runs the spikes and experiments of the control room, and the workers that it adds. No other service needs it.
  stage:
    <<: *ticketing
    # All replication passes through this container, and it also runs the buyers of a spike.
    cpu_shares: 3072
    image: seatlog-tools:0.17.0
    build: { context: ., dockerfile: infra/docker/Dockerfile, target: tools }
    command: [node, --env-file-if-exists=/var/lib/seatlog/secrets/operator.env, apps/demo/src/compose/main.ts]
    environment:
      # It starts further workers, and controls the simulated provider.
      <<: [*tools, *of-reservation-worker]
      OPERATOR_SECRET:
      PAYMENT_SIMULATOR_SECRET:
      SEATLOG_LAB_DIR: /var/lib/seatlog/stage/lab
    volumes: ['secrets:/var/lib/seatlog/secrets:ro', 'stage-data:/var/lib/seatlog/stage', *passwords]
    deploy: { resources: { limits: { memory: 3g, pids: 512 } } }
    healthcheck:
      <<: *health
      # All its routes need a secret.
      test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/8080']
    depends_on:
      <<: *after-provision
      redis: { condition: service_healthy }
      payment-simulator: { condition: service_healthy }

  # The command line, for example `docker compose run --rm seatlog audit`. Its paths are relative to this folder.
  # It has no `depends_on`, because a command must not start a service that you have stopped.
  # `load` tests the running shop. A temporary shop and `lab` start servers of their own, so they need `npx seatlog`.
  seatlog: &seatlog
    <<: *process
    # The fans of a load test run here. With the usual share, they would stall, and then all order at once.
    cpu_shares: 12288
    profiles: [tools]
    image: seatlog-tools:0.17.0
    pull_policy: never
    restart: 'no'
    # The entry point changes to the owner of this folder.
    entrypoint: [bash, /app/with-passwords.sh, node, /app/infra/docker/seatlog.mjs]
    user: root
    cap_add: [DAC_OVERRIDE, SETGID, SETUID]
    working_dir: /checkout
    environment:
      <<: [*tools, *payments, *sale, *of-all]
      STAGE_URL: http://stage:8080
      SEATLOG_LAB_DIR: ${SEATLOG_LAB_DIR:-.data/lab}
      EVENTS_FOLDER: events
    volumes: ['.:/checkout', 'secrets:/var/lib/seatlog/secrets:ro', 'stage-data:/var/lib/seatlog/stage:ro', *passwords]
    networks: [default, stores]

  # Runs once and creates the schema, the topics, the demo events and the secrets. Idempotent.
  # `docker compose logs provision` shows the links to the console and to the door.
  provision:
    <<: *ticketing
    build: { context: ., dockerfile: infra/docker/Dockerfile, target: ticketing }
    command: [node, apps/provision/src/main.ts]
    restart: 'no'
    healthcheck: { disable: true }
    env_file: infra/docker/ignored-variables.env
    environment:
      <<: [*stores, *of-provision]
      REDIS_URL: *redis-url
      # Only a variable together with its overlay selects another server. Provisioning refuses one that is set by accident.
      OWN_POSTGRES: ${DATABASE_URL:+without-overlay}
      OWN_REDIS: ${REDIS_URL:+without-overlay}
      OWN_KAFKA: ${BROKERS:+without-overlay}
      REPLICATION_FACTOR: ${REPLICATION_FACTOR:-3}
      RETRY_FOR_MS: 10m
      SEED_DEMO_EVENT: ${SEED_DEMO_EVENT:-true}
      # As in the service `seatlog`, because the log names the command that applies an edited file.
      EVENTS_FOLDER: events
      SEATLOG_COMMAND: *seatlog-command
      TOKEN_SECRET_FILE: /var/lib/seatlog/secrets/token.env
      OPERATOR_SECRET_FILE: /var/lib/seatlog/secrets/operator.env
      DOOR_SECRET_FILE: /var/lib/seatlog/secrets/door.env
      SHOP_URL: http://localhost:${BOOKING_API_PORT:-8080}
      CONSOLE_URL: http://localhost:${CONSOLE_PORT:-8081}
    volumes:
      # Without its overlay, a public shop would become a demo. With SHOP_HOST, this names a volume that does not exist, so
      # Compose refuses every command before it touches a container. The overlay replaces the entry.
      - ${SHOP_HOST:+SHOP_HOST-is-set-but-the-overlay-in-infra-public-is-missing.}secrets:/var/lib/seatlog/secrets
      - ./events:/app/events:ro
      - *passwords
    depends_on: &after-stores
      broker-1: { condition: service_healthy }
      broker-2: { condition: service_healthy }
      broker-3: { condition: service_healthy }
      postgres: { condition: service_healthy }
      redis: { condition: service_healthy }

  # Writes a backup into ./backups every day, and is unhealthy without a recent one. Only a public shop runs it.
  backup:
    <<: *ticketing
    image: seatlog-tools:0.17.0
    scale: 0
    command: [node, apps/cli/src/backup-service/main.ts, /backups]
    # The program changes to the owner of the folder. The init process needs KILL to stop it then.
    user: root
    cap_add: [DAC_OVERRIDE, KILL, SETGID, SETUID]
    environment: *environment
    volumes: ['./backups:/backups', *passwords]
    deploy: { resources: { limits: { memory: 1g, pids: 128 } } }
    depends_on: *after-provision

  # Restores a backup on a new machine, before the first `up`. It starts only the stores, so nothing is on sale.
  # `up` leaves it out, so its build does not race with that of `stage`. See docs/recovery.md.
  restore:
    <<: *seatlog
    build: { context: ., dockerfile: infra/docker/Dockerfile, target: tools }
    entrypoint: [bash, /app/with-passwords.sh, node, /app/infra/docker/restore.mjs]
    environment:
      <<: *stores
      REDIS_URL: *redis-url
      TOKEN_SECRET:
      FORMER_TOKEN_SECRETS:
    volumes: ['.:/checkout', 'secrets:/var/lib/seatlog/secrets', *passwords]
    depends_on: *after-stores

  broker-1:
    <<: *broker
    build: { context: ., dockerfile: infra/docker/Dockerfile, target: broker }
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: '1'
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker-1:19092,EXTERNAL://localhost:${BROKER_PORT:-9092}
    ports:
      - 127.0.0.1:${BROKER_PORT:-9092}:9092
      - 127.0.0.1:${BROKER_HTTP_PORT:-9404}:9404
    volumes: ['broker-1-data:/var/lib/seatlog/broker']

  broker-2:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: '2'
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker-2:19092,EXTERNAL://localhost:${BROKER_2_PORT:-9093}
    ports:
      - 127.0.0.1:${BROKER_2_PORT:-9093}:9092
      - 127.0.0.1:${BROKER_2_HTTP_PORT:-9405}:9404
    volumes: ['broker-2-data:/var/lib/seatlog/broker']

  broker-3:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: '3'
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker-3:19092,EXTERNAL://localhost:${BROKER_3_PORT:-9094}
    ports:
      - 127.0.0.1:${BROKER_3_PORT:-9094}:9092
      - 127.0.0.1:${BROKER_3_HTTP_PORT:-9406}:9404
    volumes: ['broker-3-data:/var/lib/seatlog/broker']

  postgres:
    <<: *store
    image: postgres:18-bookworm
    # The timestamps let the control room measure when an order was confirmed. Each further API needs about ten connections.
    command: [postgres, -c, track_commit_timestamp=on, -c, max_connections=200]
    environment:
      POSTGRES_USER: seatlog
      POSTGRES_DB: seatlog
      POSTGRES_INITDB_ARGS: --locale=C.UTF-8 --encoding=UTF8
    volumes:
      - postgres-data:/var/lib/postgresql
      - &own-password passwords:/var/lib/seatlog/passwords
      - &start-store ./infra/docker/start-store.sh:/etc/seatlog/start-store.sh:ro
    shm_size: 128m
    deploy: { resources: { limits: { memory: 1g, pids: 512 } } }
    stop_grace_period: 60s
    # The workers wait for it many times in each batch.
    cpu_shares: 4096
    healthcheck:
      <<: *health
      # It logs in as a service does, because the password is set only when the server is ready.
      test: [CMD-SHELL, 'PGPASSWORD=$$(cat /var/lib/seatlog/passwords/postgres) psql --host=127.0.0.1 --username=seatlog --command=""']

  # Seat locks must not be evicted. At the memory limit Redis rejects writes, before the kernel would kill it.
  redis:
    <<: *store
    image: redis:7.4-bookworm
    command: [redis-server, --appendonly, 'yes', --appendfsync, always, --save, '', --maxmemory, 1gb, --maxmemory-policy, noeviction]
    volumes: ['redis-data:/data', *own-password, *start-store]
    deploy: { resources: { limits: { memory: 2g, pids: 128 } } }
    stop_grace_period: 30s
    # Three times the usual share, because each order waits for it.
    cpu_shares: 3072
    healthcheck:
      <<: *health
      test: [CMD-SHELL, 'test "$$(REDISCLI_AUTH=$$(cat /var/lib/seatlog/passwords/redis) redis-cli ping)" = PONG']

# For infra/monitoring. It is declared here, so that an overlay for another Kafka can replace it.
configs:
  monitored-brokers: { file: infra/monitoring/brokers.yml }

networks:
  default:
  # For the stores, and for the services that use them. The machine has no address in it, so its users cannot reach them.
  stores:
    internal: true
    driver_opts: { com.docker.network.bridge.inhibit_ipv4: 'true' }

volumes:
  broker-1-data:
  broker-2-data:
  broker-3-data:
  passwords:
  payment-data:
  postgres-data:
  redis-data:
  secrets:
  stage-data:
