apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: seatlog
spec:
  groups:
    - name: seatlog-ticketing
      rules:
        - alert: SeatlogTargetDown
          expr: up{job=~"seatlog-.*"} == 0
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ $labels.instance }} of {{ $labels.job }} does not respond.'
            description: 'Read the log and the events of its pod.'
        - alert: SeatlogBookingApiAbsent
          expr: absent(booking_reservations_in_flight)
          for: 2m
          labels: { severity: critical }
          annotations:
            summary: 'No booking API is running.'
            description: 'Nobody can buy a seat. Check its pods and the provisioning.'
        - alert: SeatlogReservationsFailing
          expr: |
            sum(rate(booking_reservation_requests_total{outcome=~"failed|OVERLOADED|RESERVATION_(NOT_WRITTEN|UNKNOWN)|.*_UNAVAILABLE"}[5m]))
            / sum(rate(booking_reservation_requests_total[5m])) > 0.05
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: 'More than 5 % of the reservation requests fail on the server.'
            description: 'The outcomes on the dashboard name the cause.'
        - alert: SeatlogReservationsSlow
          expr: histogram_quantile(0.99, sum by (le) (rate(booking_reservation_step_seconds_bucket{step="total"}[5m]))) > 1
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: 'The 99th percentile of reservation requests is above one second.'
            description: 'The dashboard shows which step is slow.'
        - alert: SeatlogConsumerStalled
          expr: |
            kafka_consumergroup_lag{job="seatlog-kafka"} > 0
            and changes(kafka_consumergroup_current_offset{job="seatlog-kafka"}[2m]) == 0
          for: 3m
          labels: { severity: critical }
          annotations:
            summary: 'Group {{ $labels.consumergroup }} has stopped reading {{ $labels.topic }}.'
            description: 'Check its service and PostgreSQL, because consumers wait for the database.'
        - alert: SeatlogConfirmationsLate
          expr: max(booking_backlog_drain_ms) > 60000
          for: 2m
          labels: { severity: warning }
          annotations:
            summary: 'Buyers wait more than a minute for their confirmation.'
            description: 'Check PostgreSQL, or add workers and partitions. The shop refuses orders if the wait keeps growing.'
        - alert: SeatlogOutboxStalled
          expr: max(seatlog_outbox_oldest_seconds) > 60 or absent(seatlog_outbox_oldest_seconds)
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: 'Captures and refunds are not being published.'
            description: 'Check the outbox relay and its connection to Kafka.'
        - alert: SeatlogNoProgress
          expr: max by (service, work) (seatlog_stalled_seconds) > 0
          for: 2m
          labels: { severity: warning }
          annotations:
            summary: '{{ $labels.service }} has work in "{{ $labels.work }}" and finishes none.'
            description: 'The back office and /health/ready of the service name the reason.'
        - alert: SeatlogItemsKeepFailing
          expr: max by (kind, code) (seatlog_failing_items) > 0
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ $value }} items of the kind {{ $labels.kind }} keep failing with {{ $labels.code }}.'
            description: 'They are kept and retried, and other items continue. The back office shows the error.'
        - alert: SeatlogPaymentsOverdue
          expr: max(seatlog_payments_due_oldest_seconds) > 900
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: 'A capture or a refund has been due for more than 15 minutes.'
            description: 'The back office names the cause. Check the payment provider and the secret key of the fulfilment service.'
        - alert: SeatlogPaymentsNeedOperator
          expr: sum by (outcome) (increase(seatlog_payment_outcomes_total{outcome=~"capture-failed|refund-failed|dispute-inquiry|dispute-open"}[1h])) > 0
          labels: { severity: warning }
          annotations:
            summary: 'Payments have had the outcome {{ $labels.outcome }}.'
            description: 'The back office lists them. A dispute has a deadline at the provider.'
        - alert: SeatlogMailsFailed
          expr: max(seatlog_mails_failed) > 0
          labels: { severity: warning }
          annotations:
            summary: 'Mails to buyers have failed for good.'
            description: 'The mailbox of the console lists them, and sends them again.'
        - alert: SeatlogMailsOverdue
          expr: max(seatlog_mails_due_oldest_seconds) > 900
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: 'A mail has waited for more than 15 minutes.'
            description: '`seatlog doctor` tries the mail server.'
        - alert: SeatlogDeadLetters
          # A counter with labels appears with the value 1, which is not an increase.
          expr: |
            sum(increase(seatlog_dead_letters_total[15m])) > 0
            or sum(seatlog_dead_letters_total unless seatlog_dead_letters_total offset 15m) > 0
          labels: { severity: warning }
          annotations:
            summary: 'Reservations could not be processed, and their seats are not on sale.'
            description: 'Run `seatlog dead-letters list`, then replay or discard them.'
        - alert: SeatlogRefundsParked
          expr: sum(increase(seatlog_refund_parked_total[15m])) > 0
          labels: { severity: warning }
          annotations:
            summary: 'Refund requests could not be processed.'
            description: 'The log of the fulfilment service names them.'
        - alert: SeatlogLateRejections
          expr: sum(increase(seatlog_late_rejections_total[15m])) > 0
          labels: { severity: warning }
          annotations:
            summary: 'The database rejected accepted orders.'
            description: 'The buyers are not charged. Check whether Redis has lost or evicted seat locks.'
        - alert: SeatlogDatabaseDiskFull
          expr: max(seatlog_database_disk_full) > 0
          labels: { severity: critical }
          annotations:
            summary: 'The disk of PostgreSQL is full, so no order is confirmed.'
            description: 'Free some space. The orders wait in the log, and the services need no restart.'
        - alert: SeatlogBrokerDiskFull
          expr: seatlog_broker_disk_full > 0
          labels: { severity: critical }
          annotations:
            summary: 'The disk of {{ $labels.instance }} is full.'
            description: 'Free some space, or enlarge the disk. The broker needs no restart.'
        - alert: SeatlogBackupOld
          # The first line is for the service of Compose, also if it has stopped. The others are for the CronJob, whose
          # figures come from kube-state-metrics.
          expr: |
            time() - max(max_over_time(seatlog_backup_timestamp_seconds[15d])) > 26 * 3600
            or (
              time() - max by (namespace) ({__name__=~"kube_cronjob_(created|status_last_successful_time)", cronjob="backup"}) > 26 * 3600
              and on (namespace) booking_reservations_in_flight
            )
          for: 15m
          labels: { severity: critical }
          annotations:
            summary: 'The latest daily backup is older than 26 hours.'
            description: 'Read the log of the service or job `backup`.'
        - alert: SeatlogTokenSecretsDiffer
          expr: max(seatlog_token_secret_mismatches) > 0
          for: 2m
          labels: { severity: critical }
          annotations:
            summary: 'The services have different token secrets, so tickets are refused and mails wait.'
            description: 'Set the same TOKEN_SECRET, or list the other one in FORMER_TOKEN_SECRETS.'
    - name: seatlog-kafka
      rules:
        - alert: KafkaActiveControllerCount
          # Brokers that are down count as no controller. A managed Kafka has no targets, so nothing is known about it.
          expr: |
            (sum(kafka_controller_kafkacontroller_activecontrollercount{job="seatlog-kafka"}) or vector(0)) != 1
            and count(up{job="seatlog-kafka"}) > 0
          for: 2m
          labels: { severity: critical }
          annotations:
            summary: 'The cluster does not have exactly one active controller.'
            description: 'A majority of the controllers must run and reach each other.'
        - alert: KafkaOfflinePartitions
          expr: max(kafka_controller_kafkacontroller_offlinepartitionscount{job="seatlog-kafka"}) > 0
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: 'Partitions have no leader.'
            description: '`seatlog doctor` names the brokers to start.'
        - alert: KafkaUnderMinIsr
          expr: sum(kafka_server_replicamanager_underminisrpartitioncount{job="seatlog-kafka"}) > 0
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: 'Partitions reject writes with acks=all.'
            description: '`seatlog doctor` names the brokers to start.'
        - alert: KafkaUnderReplicated
          expr: sum(kafka_server_replicamanager_underreplicatedpartitions{job="seatlog-kafka"}) > 0
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: 'Replicas are not in sync.'
            description: 'Do not restart another broker until they have caught up.'
        - alert: KafkaUncleanElection
          expr: sum(increase(kafka_controller_controllerstats_uncleanleaderelections_total{job="seatlog-kafka"}[15m])) > 0
          labels: { severity: critical }
          annotations:
            summary: 'A replica outside the ISR became a leader.'
            description: 'Acknowledged records may be lost. Run `seatlog audit`.'
