# Settings of single services that replace those of the other patches.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: booking-api
spec:
  template:
    spec:
      containers:
        - name: app
          # A new pod waits for its stores. Afterwards it stays in the Service without them, because the door and the
          # tickets work while Redis or the brokers are down. Orders then get 503 from the API itself.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
          readinessProbe:
            httpGet: { path: /health/live, port: http }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seat-projector
spec:
  template:
    spec:
      containers:
        - name: app
          # A sold-out hall of 100,000 seats takes a little more than 512 MiB.
          resources:
            limits: { memory: 1Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: provision
spec:
  template:
    spec:
      automountServiceAccountToken: true
      containers:
        - name: app
          # The new pods of an upgrade wait for this one, so it must fit on a node that they have filled.
          resources:
            requests: { cpu: 10m, memory: 64Mi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seatlog
spec:
  template:
    spec:
      containers:
        - name: app
          image: seatlog-tools:0.17.0
          # `doctor` checks the settings of all services.
          envFrom:
            - configMapRef: { name: ticketing }
            - secretRef: { name: ticketing }
          resources:
            requests: { cpu: 100m, memory: 64Mi }
            limits: { memory: 3Gi }
      volumes:
        # A restore unpacks the backup here.
        - name: tmp
          emptyDir: { sizeLimit: 20Gi }
