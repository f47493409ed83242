global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [/tmp/alerts.yaml]

# Prometheus only shows alerts, at /alerts. To be sent a message, name your Alertmanager:
# alerting: { alertmanagers: [{ static_configs: [{ targets: ['alertmanager.example.com:9093'] }] }] }

scrape_configs:
  - job_name: seatlog-ticketing
    # A booking API would otherwise also report the metrics of the other instances.
    params: { scope: [process] }
    # A service that is down has no address. As a fixed target, it is reported as down instead of being forgotten.
    static_configs:
      - targets:
          - outbox-relay:8080
          - fulfilment:8080
          - seat-projector:8080
          - event-statistics:8080
          - console:8080
    # These names have an address for each instance.
    dns_sd_configs:
      - { names: [booking-api], type: A, port: 8080 }
      - { names: [reservation-worker], type: A, port: 8080 }
  # Only a public shop has this service. Otherwise its name has no address.
  - job_name: seatlog-backup
    dns_sd_configs:
      - { names: [backup], type: A, port: 8080 }
  - job_name: seatlog-kafka
    # brokers.yml, or other-brokers.yml with an overlay for another Kafka.
    file_sd_configs:
      - files: [/etc/seatlog/brokers.yml]
