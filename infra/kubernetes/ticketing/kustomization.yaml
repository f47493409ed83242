apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [provision.yaml, deployments.yaml, services.yaml, payment-simulator.yaml]
labels:
  - pairs: { app.kubernetes.io/part-of: seatlog }
    includeTemplates: true
configMapGenerator:
  - name: ticketing
    literals:
      - BROKERS=seatlog-kafka-bootstrap:9093
      - KAFKA_SECURITY_PROTOCOL=SASL_SSL
      - KAFKA_SASL_MECHANISM=SCRAM-SHA-512
      - HTTP_HOST=0.0.0.0
      - HTTP_PORT=8080
      - PAYMENT_SIMULATOR_URL=http://payment-simulator
      - PAYMENT_RATE_LIMIT=0
      # Addresses for browsers. These values work with `kubectl port-forward`.
      - SHOP_URL=http://localhost:8080
      - MAP_URL=http://localhost:8082
      - PAYMENT_SIMULATOR_PUBLIC_URL=http://localhost:8084
patches:
  - path: pod.patch.yaml
    target: { kind: Deployment|Job }
  - path: server.patch.yaml
    target: { kind: Deployment }
  - path: exceptions.patch.yaml
