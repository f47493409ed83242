# Adds TLS, SCRAM and ACLs to ../brokers. It needs the secrets `broker-tls` and `seatlog-cluster-ca-cert`.
# Nodes identify each other by their certificate, and each service logs in as its user of infra/kafka/strimzi/users.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: broker
    behavior: merge
    literals:
      - KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_SSL,CONTROLLER:SSL,INTERNAL:SSL
      - KAFKA_SSL_KEYSTORE_LOCATION=/etc/seatlog/broker/node.pem
      - KAFKA_SSL_TRUSTSTORE_LOCATION=/etc/seatlog/broker/ca.crt
      - KAFKA_SSL_CLIENT_AUTH=required
      - KAFKA_SASL_ENABLED_MECHANISMS=SCRAM-SHA-512
      - KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      - KAFKA_SUPER_USERS=User:admin;User:CN=broker
patches:
  - path: secure.patch.yaml
  - target: { kind: Deployment, name: provision }
    patch: |
      - { op: add, path: /spec/template/spec/initContainers/0/args/-, value: users }
  - target: { kind: Role, name: provision }
    patch: |
      - { op: add, path: /rules/-, value: { apiGroups: [''], resources: [secrets], verbs: [get, create] } }
