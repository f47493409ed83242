# Replaces brokers.yml with another Kafka, which serves no metrics by itself. If yours has the JMX exporter, with the rules
# in infra/kafka/strimzi/jmx-exporter.yaml, list its ports here as in brokers.yml.
[]
