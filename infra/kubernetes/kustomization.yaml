# The ticketing services on Apache Kafka. docs/scaling.md#apache-kafka-and-kubernetes has the first steps.
# To try the shop, forward the ports 8080, 8081, 8082 and 8084 to port 80 of the services booking-api, console,
# seat-projector and payment-simulator. Before you sell real seats:
#
# - Route one host to booking-api and one to seat-projector, and set SHOP_URL and MAP_URL in ticketing/kustomization.yaml.
#   The ingress must set X-Forwarded-For, block /metrics, and not buffer the responses of the seat projector.
#   To publish the console, also set its CONSOLE_URL.
# - In the same file, set SEED_DEMO_EVENT to false, and add PUBLIC_SHOP=true and PAYMENT_RATE_LIMIT.
# - Add SMTP_URL, MAIL_FROM and the keys of Stripe to the secret `ticketing`. If you publish the simulated provider, also add
#   a PAYMENT_SIMULATOR_SECRET.
# - Watch the volumes of Kafka, because records never expire. Or set log.retention.ms above your longest sale.
#
# Event files go into a config map of up to 1 MiB, which the job `provision` applies:
#   kubectl -n seatlog create configmap events --from-file=events
# A job is immutable. Within five minutes of its last run, delete it before you apply another image.
# Services read their credentials at the start, so run `kubectl rollout restart` after Strimzi has renewed them.
# For a managed Kafka, remove ../kafka/strimzi below, change BROKERS, and provide the secrets and ACLs of its users.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: seatlog
resources: [../kafka/strimzi, ticketing]
images:
  - name: seatlog-ticketing
    newName: registry.example.com/seatlog-ticketing
    newTag: 0.12.0
