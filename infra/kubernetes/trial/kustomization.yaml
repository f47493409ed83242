# The whole shop with its stores and the demo's events, on one node with two cores. See docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: seatlog-trial
resources: [namespace.yaml, ../ticketing, stores.yaml, gateway.yaml]
components: [../brokers]
images:
  - { name: seatlog-ticketing, newTag: 0.17.0 }
  - { name: seatlog-broker, newTag: 0.17.0 }
  - { name: seatlog-tools, newTag: 0.17.0 }
  # The simulated provider and the gateway have one pod each, so a new image here interrupts the sale for some seconds.
  # To upgrade during a sale, keep this tag as it was, and raise it afterwards.
  - { name: single-pods, newName: seatlog-ticketing, newTag: 0.17.0 }
configMapGenerator:
  - name: ticketing
    behavior: merge
    literals: [KAFKA_SECURITY_PROTOCOL=PLAINTEXT, KAFKA_SASL_MECHANISM=]
patches:
  - path: service.patch.yaml
    target: { kind: Deployment, labelSelector: 'app.kubernetes.io/name notin (gateway,provision)' }
  - path: broker-names.patch.yaml
    target: { kind: Deployment, labelSelector: 'app.kubernetes.io/name notin (gateway,payment-simulator)' }
  - path: exceptions.patch.yaml
  # Provisioning generates the secret `ticketing`, unless PostgreSQL has started with an earlier one.
  - target: { kind: Deployment, name: provision }
    patch: |
      - { op: add, path: /spec/template/spec/initContainers/0/args/-, value: secret }
  - target: { kind: Role, name: provision }
    patch: |
      - { op: add, path: /rules/-, value: { apiGroups: [''], resources: [secrets], verbs: [get, create, patch] } }
      - op: add
        path: /rules/-
        value: { apiGroups: [''], resources: [persistentvolumeclaims], resourceNames: [data-postgres-0], verbs: [get, patch] }
