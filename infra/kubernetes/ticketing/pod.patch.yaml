# Settings of all pods.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: all
spec:
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: app
          image: seatlog-ticketing
          envFrom:
            - configMapRef: { name: ticketing }
          env:
            - name: DATABASE_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: DATABASE_URL } }
            # A Kafka with a public certificate does not need it.
            - name: KAFKA_SSL_CA_PEM
              valueFrom: { secretKeyRef: { name: seatlog-cluster-ca-cert, key: ca.crt, optional: true } }
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: database-ca, mountPath: /etc/seatlog/database, readOnly: true }
      volumes:
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
        # For sslrootcert=/etc/seatlog/database/ca.pem in DATABASE_URL:
        #   kubectl create secret generic database-ca --from-file=ca.pem
        - name: database-ca
          secret: { secretName: database-ca, optional: true }
