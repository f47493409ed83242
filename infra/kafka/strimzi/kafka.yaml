apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: seatlog
spec:
  kafka:
    listeners:
      - name: tls
        port: 9093
        type: internal
        tls: true
        authentication: { type: scram-sha-512 }
    authorization: { type: simple }
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 2
      auto.create.topics.enable: false
      # Audits and rebuilds of the seat map read a sale from its first record.
      log.retention.ms: -1
      # Syncs each record before it is acknowledged, because the brokers may share a node or its power supply.
      log.flush.interval.messages: 1
    metricsConfig:
      type: jmxPrometheusExporter
      valueFrom:
        configMapKeyRef: { name: kafka-metrics, key: jmx-exporter.yaml }
  # There is no topic operator, because the pod `provision` creates the topics.
  entityOperator:
    userOperator: {}
  kafkaExporter: {}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: node
  labels: { strimzi.io/cluster: seatlog }
spec:
  replicas: 3
  roles: [broker, controller]
  storage:
    type: jbod
    volumes:
      - { id: 0, type: persistent-claim, size: 50Gi, kraftMetadata: shared, deleteClaim: false }
  # The rest of the memory is page cache.
  jvmOptions: { -Xms: 1g, -Xmx: 1g }
  resources:
    requests: { cpu: 500m, memory: 3Gi }
    limits: { memory: 3Gi }
  template:
    pod:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { strimzi.io/name: seatlog-kafka }
