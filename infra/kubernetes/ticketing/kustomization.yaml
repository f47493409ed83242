# The base of every overlay: the services, their provisioning, the command line and the backups. It has no store.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [provision.yaml, deployments.yaml, services.yaml, payment-simulator.yaml, tools.yaml]
labels:
  - pairs: { app.kubernetes.io/part-of: seatlog }
    includeTemplates: true
configMapGenerator:
  - name: ticketing
    literals:
      - BROKERS=seatlog-kafka-bootstrap:9093
      - KAFKA_SECURITY_PROTOCOL=SASL_SSL
      - KAFKA_SASL_MECHANISM=SCRAM-SHA-512
      - REPLICATION_FACTOR=3
      - SEED_DEMO_EVENT=true
      - HTTP_HOST=0.0.0.0
      - HTTP_PORT=8080
      - PAYMENT_SIMULATOR_URL=http://payment-simulator
      # The two pods of fulfilment together leave half of PAYMENT_RATE_LIMIT to new orders.
      - PAYMENT_SETTLEMENT_PERCENT=25
      # Its last entry must be the buyer's address. See docs/kubernetes.md#the-ingress-controller.
      - CLIENT_ADDRESS_HEADER=x-forwarded-for
      - MAX_HELD_SEATS_PER_ADDRESS=48
      - MAX_DRAWN_PLACES_PER_ADDRESS=8
      - MAX_SEATS_PER_SESSION=12
      # Other pods can reach the console, so all its routes need OPERATOR_SECRET.
      - PROTECT_CONSOLE=true
      # Addresses for browsers. These values work with `kubectl port-forward`.
      - SHOP_URL=http://localhost:8080
      - MAP_URL=http://localhost:8082
      - PAYMENT_SIMULATOR_PUBLIC_URL=http://localhost:8084
patches:
  - path: pod.patch.yaml
    target: { kind: Deployment|Job }
  - path: server.patch.yaml
    target: { kind: Deployment, labelSelector: 'app.kubernetes.io/name notin (provision,seatlog)' }
  - path: lost-node.patch.yaml
    target: { kind: Deployment, labelSelector: 'app.kubernetes.io/name in (console,event-statistics,provision)' }
  - path: redundancy.patch.yaml
    target: { kind: Deployment, labelSelector: 'app.kubernetes.io/name notin (payment-simulator,provision,seatlog)' }
  - path: exceptions.patch.yaml
