apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
spec:
  template:
    spec:
      containers:
        - name: broker
          volumeMounts:
            - { name: tls, mountPath: /etc/seatlog/broker, readOnly: true }
      volumes:
        - name: tls
          projected:
            sources: [{ secret: { name: broker-tls } }, { secret: { name: seatlog-cluster-ca-cert } }]
---
# Provisioning creates the users, for which it logs in with the certificate of the nodes.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: provision
spec:
  template:
    spec:
      initContainers:
        - name: provision
          env:
            - { name: BROKERS, value: 'broker-0.broker:9094,broker-1.broker:9094,broker-2.broker:9094' }
            - { name: KAFKA_SECURITY_PROTOCOL, value: SSL }
            - { name: KAFKA_SSL_KEYSTORE_LOCATION, value: /etc/seatlog/broker/node.pem }
            - { name: KAFKA_SSL_TRUSTSTORE_LOCATION, value: /etc/seatlog/broker/ca.crt }
          volumeMounts:
            - { name: tls, mountPath: /etc/seatlog/broker, readOnly: true }
      volumes:
        - name: tls
          projected:
            sources: [{ secret: { name: broker-tls } }, { secret: { name: seatlog-cluster-ca-cert } }]
---
# The command line also manages these brokers.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seatlog
spec:
  template:
    spec:
      containers:
        - name: app
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: admin, key: sasl.jaas.config } }
