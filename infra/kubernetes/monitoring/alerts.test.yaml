# Unit tests of the rules. tests/packaging/monitoring.test.ts runs them, and so does this in this folder:
#   sed '1,/^spec:/d' alerts.yaml > ../../../.cache/alerts.yaml && promtool test rules alerts.test.yaml
rule_files: [../../../.cache/alerts.yaml]
tests:
  - name: a sold-out sale raises no alert until its failures begin after 20 minutes
    interval: 1m
    input_series:
      - { series: booking_reservations_in_flight, values: 0x30 }
      - { series: seatlog_outbox_oldest_seconds, values: 0x20 90x10 }
      - { series: 'booking_reservation_requests_total{outcome="SEAT_TAKEN"}', values: 0+100x30 }
      - { series: 'booking_reservation_requests_total{outcome="SEAT_LOCK_UNAVAILABLE"}', values: 0x20 50+50x10 }
      - { series: 'seatlog_dead_letters_total{code="UNDECODABLE"}', values: _x21 1x10 }
      - { series: 'up{job="seatlog-kafka"}', values: 1x20 0x10 }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{job="seatlog-kafka"}', values: 1x20 stale }
      - { series: 'kafka_consumergroup_lag{job="seatlog-kafka"}', values: 500x30 }
      - { series: 'kafka_consumergroup_current_offset{job="seatlog-kafka"}', values: 0+10x20 200x10 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="KafkaActiveControllerCount"}', value: 1 }
          - { labels: '{alertname="SeatlogConsumerStalled"}', value: 1 }
          - { labels: '{alertname="SeatlogDeadLetters"}', value: 1 }
          - { labels: '{alertname="SeatlogOutboxStalled"}', value: 1 }
          - { labels: '{alertname="SeatlogReservationsFailing"}', value: 1 }
          - { labels: '{alertname="SeatlogTargetDown"}', value: 1 }
  - name: a Kafka that serves no metrics raises no alert
    interval: 1m
    input_series:
      - { series: booking_reservations_in_flight, values: 0x30 }
      - { series: seatlog_outbox_oldest_seconds, values: 0x30 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 30m, exp_samples: [] }
  - name: money, mail, confirmations, disks and secrets raise an alert each, after they have gone wrong
    interval: 1m
    input_series:
      - { series: booking_reservations_in_flight, values: 0x30 }
      - { series: seatlog_outbox_oldest_seconds, values: 0x30 }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{job="seatlog-kafka"}', values: 1x30 }
      - { series: seatlog_payments_due_oldest_seconds, values: 0+60x30 }
      - { series: seatlog_mails_due_oldest_seconds, values: 0+60x30 }
      - { series: 'seatlog_payment_outcomes_total{outcome="refund-failed"}', values: 0x20 1x10 }
      - { series: seatlog_mails_failed, values: 0x20 1x10 }
      - { series: 'seatlog_stalled_seconds{service="outbox-relay",work="publishing"}', values: 0x20 60+60x10 }
      - { series: 'seatlog_failing_items{kind="payment",code="PAYMENT_UNKNOWN"}', values: _x20 1x10 }
      - { series: booking_backlog_drain_ms, values: 5000x20 90000x10 }
      - { series: seatlog_database_disk_full, values: 0x20 1x10 }
      - { series: seatlog_broker_disk_full, values: 0x20 1x10 }
      - { series: seatlog_token_secret_mismatches, values: 0x20 1x10 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 15m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="SeatlogBrokerDiskFull"}', value: 1 }
          - { labels: '{alertname="SeatlogConfirmationsLate"}', value: 1 }
          - { labels: '{alertname="SeatlogDatabaseDiskFull"}', value: 1 }
          - { labels: '{alertname="SeatlogItemsKeepFailing"}', value: 1 }
          - { labels: '{alertname="SeatlogNoProgress"}', value: 1 }
          - { labels: '{alertname="SeatlogMailsFailed"}', value: 1 }
          - { labels: '{alertname="SeatlogMailsOverdue"}', value: 1 }
          - { labels: '{alertname="SeatlogPaymentsNeedOperator"}', value: 1 }
          - { labels: '{alertname="SeatlogPaymentsOverdue"}', value: 1 }
          - { labels: '{alertname="SeatlogTokenSecretsDiffer"}', value: 1 }
  - name: a backup that was missed raises an alert, in Compose and for the CronJob of a shop
    interval: 5m
    input_series:
      - { series: seatlog_backup_timestamp_seconds, values: 0 3600x10 stale }
      - { series: 'booking_reservations_in_flight{namespace="fine"}', values: 0x340 }
      - { series: 'booking_reservations_in_flight{namespace="failing"}', values: 0x340 }
      - { series: 'kube_cronjob_created{cronjob="backup",namespace="fine"}', values: 0x340 }
      - { series: 'kube_cronjob_status_last_successful_time{cronjob="backup",namespace="fine"}', values: _x290 86400x50 }
      - { series: 'kube_cronjob_created{cronjob="backup",namespace="failing"}', values: 0x340 }
      - { series: 'kube_cronjob_created{cronjob="backup",namespace="no-shop"}', values: 0x340 }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="SeatlogBackupOld",alertstate="firing"}', eval_time: 25h, exp_samples: [] }
      - expr: count by (namespace) (ALERTS{alertname="SeatlogBackupOld",alertstate="firing"})
        eval_time: 28h
        exp_samples:
          - { labels: '{}', value: 1 }
          - { labels: '{namespace="failing"}', value: 1 }
