apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: ticketing
spec:
  selector:
    matchLabels: { app.kubernetes.io/part-of: seatlog }
  podMetricsEndpoints:
    - port: http
      relabelings:
        - { targetLabel: job, replacement: seatlog-ticketing }
---
# The brokers and the Kafka exporter.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: kafka
spec:
  selector:
    matchLabels: { strimzi.io/cluster: seatlog }
  podMetricsEndpoints:
    - port: tcp-prometheus
      relabelings:
        - { targetLabel: job, replacement: seatlog-kafka }
---
# Seatlog's own brokers.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: broker
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: broker, app.kubernetes.io/part-of: seatlog }
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - { targetLabel: job, replacement: seatlog-kafka }
