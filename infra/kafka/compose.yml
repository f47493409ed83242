# Runs the same application on Apache Kafka. Needs Docker Compose 2.24.4 or later.
#   docker compose -f docker-compose.yml -f infra/kafka/compose.yml up --wait

# A project of its own, because the database and the topics belong together.
name: seatlog-apache-kafka

# Listeners, quorum and replication come from the variables in docker-compose.yml.
x-kafka: &kafka
  image: apache/kafka:4.4.0
  pull_policy: missing
  # The image writes its configuration at the start.
  read_only: false
  environment:
    CLUSTER_ID: vLh8tY4wS2mQzKc1Jp6XbA
    KAFKA_LOG_DIRS: /var/lib/kafka/data
    KAFKA_HEAP_OPTS: -Xmx512m
    # Kafka's defaults. A JVM that has just started can miss the shorter deadlines of docker-compose.yml.
    KAFKA_BROKER_SESSION_TIMEOUT_MS: '9000'
    KAFKA_BROKER_HEARTBEAT_INTERVAL_MS: '2000'
    # By default, a broker exits if the other nodes need a minute longer to start.
    KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS: '600000'
  deploy: { resources: { limits: { memory: 1536m, pids: 512 } } }
  healthcheck:
    # Kafka opens this port when it is ready for requests. Its own tools would start a JVM for every check.
    test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/19092']

services:
  # Apache Kafka has no HTTP listener. Without this variable, the console reads the cluster through Kafka's protocol.
  console: { environment: { BROKER_HTTP_URLS: !reset null } }

  broker-1:
    <<: *kafka
    build: !reset null
    # Without a stagehand, the control room shows the commands of Docker for the brokers.
    command: !reset null
    # A tmpfs is not executable, but the JVM loads the libraries for compression from /tmp.
    tmpfs: !reset []
    ports: !override ['127.0.0.1:${BROKER_PORT:-9092}:9092']
    volumes: !override ['broker-1-data:/var/lib/kafka/data']

  broker-2:
    <<: *kafka
    command: !reset null
    tmpfs: !reset []
    ports: !override ['127.0.0.1:${BROKER_2_PORT:-9093}:9092']
    volumes: !override ['broker-2-data:/var/lib/kafka/data']

  broker-3:
    <<: *kafka
    command: !reset null
    tmpfs: !reset []
    ports: !override ['127.0.0.1:${BROKER_3_PORT:-9094}:9092']
    volumes: !override ['broker-3-data:/var/lib/kafka/data']

configs:
  monitored-brokers: { file: infra/monitoring/other-brokers.yml }
