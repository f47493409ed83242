# Three of Seatlog's brokers, without TLS or a login. A public shop adds ../secure-brokers.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [brokers.yaml]
configMapGenerator:
  # The same variables as in the images of Apache Kafka.
  - name: broker
    literals:
      - KAFKA_PROCESS_ROLES=broker,controller
      - KAFKA_CLUSTER_ID=Qm3xKd8rT0uWn5Yb7HcJ2g
      - KAFKA_LISTENERS=CLIENT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093,INTERNAL://0.0.0.0:9094
      - KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT
      - KAFKA_INTER_BROKER_LISTENER_NAME=INTERNAL
      - KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CONTROLLER_QUORUM_VOTERS=0@broker-0.broker:9093,1@broker-1.broker:9093,2@broker-2.broker:9093
      # A folder below the volume, whose root may contain lost+found.
      - KAFKA_LOG_DIRS=/var/lib/seatlog/broker/log
      # Syncs each record before it is acknowledged, because the brokers may share a node or its power supply.
      - KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=1
      - KAFKA_DEFAULT_REPLICATION_FACTOR=3
      - KAFKA_MIN_INSYNC_REPLICAS=2
      - KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=6
      - KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS=6
      - KAFKA_AUTO_CREATE_TOPICS_ENABLE=false
      - KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0
      - KAFKA_BROKER_SESSION_TIMEOUT_MS=5000
      - KAFKA_BROKER_HEARTBEAT_INTERVAL_MS=1000
      # Audits and restores read a sale from its first record.
      - KAFKA_LOG_RETENTION_MS=-1
      - KAFKA_SEATLOG_HTTP_LISTENER=0.0.0.0:9404
  - name: ticketing
    behavior: merge
    literals:
      - BROKERS=broker-0.broker:9092,broker-1.broker:9092,broker-2.broker:9092
      - BROKER_HTTP_URLS=http://broker-0.broker:9404,http://broker-1.broker:9404,http://broker-2.broker:9404
