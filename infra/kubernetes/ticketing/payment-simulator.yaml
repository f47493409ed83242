# The simulated payment provider. It has one pod, because its state is one file.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payment-simulator
  labels: { app.kubernetes.io/name: payment-simulator }
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: payment-simulator }
  template:
    metadata:
      labels: { app.kubernetes.io/name: payment-simulator }
    spec:
      securityContext: { fsGroup: 1000 }
      containers:
        - name: app
          command: [node, apps/payment-simulator/src/main.ts]
          env:
            - { name: PAYMENT_SIMULATOR_FOLDER, value: '/var/lib/seatlog/payments' }
            - { name: PAYMENT_WEBHOOK_URL, value: 'http://booking-api/webhooks/payments' }
            - name: PAYMENT_SIMULATOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: PAYMENT_SIMULATOR_SECRET, optional: true } }
          volumeMounts:
            - { name: payments, mountPath: /var/lib/seatlog/payments }
      volumes:
        - name: payments
          persistentVolumeClaim: { claimName: payment-simulator }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: payment-simulator
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 5Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: payment-simulator
spec:
  selector: { app.kubernetes.io/name: payment-simulator }
  ports:
    - { name: http, port: 80, targetPort: http }
