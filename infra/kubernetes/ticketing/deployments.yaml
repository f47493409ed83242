# The patches in kustomization.yaml add the image, the probes and the common environment.
# No number of replicas is given, because each `apply` would return to it. provision.yaml sets the first one.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: booking-api
  labels: { app.kubernetes.io/name: booking-api }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: booking-api }
  template:
    metadata:
      labels: { app.kubernetes.io/name: booking-api }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, --max-semi-space-size=32, --no-memory-reducer, apps/booking-api/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: booking-api, key: sasl.jaas.config } }
            - name: PAYMENT_SIMULATOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: PAYMENT_SIMULATOR_SECRET, optional: true } }
            - name: STRIPE_SECRET_KEY
              valueFrom: { secretKeyRef: { name: ticketing, key: STRIPE_SECRET_KEY, optional: true } }
            - name: STRIPE_PUBLISHABLE_KEY
              valueFrom: { secretKeyRef: { name: ticketing, key: STRIPE_PUBLISHABLE_KEY, optional: true } }
            - name: STRIPE_WEBHOOK_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: STRIPE_WEBHOOK_SECRET, optional: true } }
            - name: REDIS_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: REDIS_URL } }
            - name: TOKEN_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: TOKEN_SECRET } }
            - name: FORMER_TOKEN_SECRETS
              valueFrom: { secretKeyRef: { name: ticketing, key: FORMER_TOKEN_SECRETS, optional: true } }
            - name: DOOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: DOOR_SECRET, optional: true } }
            - name: OPERATOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: OPERATOR_SECRET, optional: true } }
            - { name: SEAT_PROJECTOR_URL, value: 'http://seat-projector' }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: reservation-worker
  labels: { app.kubernetes.io/name: reservation-worker }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: reservation-worker }
  template:
    metadata:
      labels: { app.kubernetes.io/name: reservation-worker }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, apps/reservation-worker/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: reservation-worker, key: sasl.jaas.config } }
            - name: REDIS_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: REDIS_URL } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: outbox-relay
  labels: { app.kubernetes.io/name: outbox-relay }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: outbox-relay }
  template:
    metadata:
      labels: { app.kubernetes.io/name: outbox-relay }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, apps/outbox-relay/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: outbox-relay, key: sasl.jaas.config } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fulfilment
  labels: { app.kubernetes.io/name: fulfilment }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: fulfilment }
  template:
    metadata:
      labels: { app.kubernetes.io/name: fulfilment }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, apps/fulfilment/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: refund-notifier, key: sasl.jaas.config } }
            - name: REDIS_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: REDIS_URL } }
            - name: TOKEN_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: TOKEN_SECRET } }
            # Without these two, mails stay in the mailbox of the console, or wait in a public shop.
            - name: SMTP_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: SMTP_URL, optional: true } }
            - name: MAIL_FROM
              valueFrom: { secretKeyRef: { name: ticketing, key: MAIL_FROM, optional: true } }
            - name: PAYMENT_SIMULATOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: PAYMENT_SIMULATOR_SECRET, optional: true } }
            - name: STRIPE_SECRET_KEY
              valueFrom: { secretKeyRef: { name: ticketing, key: STRIPE_SECRET_KEY, optional: true } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seat-projector
  labels: { app.kubernetes.io/name: seat-projector }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: seat-projector }
  template:
    metadata:
      labels: { app.kubernetes.io/name: seat-projector }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, apps/seat-projector/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: seat-projector, key: sasl.jaas.config } }
            - name: REDIS_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: REDIS_URL } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: event-statistics
  labels: { app.kubernetes.io/name: event-statistics }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: event-statistics }
  template:
    metadata:
      labels: { app.kubernetes.io/name: event-statistics }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, apps/event-statistics/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: event-statistics, key: sasl.jaas.config } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: console
  labels: { app.kubernetes.io/name: console }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: console }
  template:
    metadata:
      labels: { app.kubernetes.io/name: console }
    spec:
      containers:
        - name: app
          command: [node, --enable-source-maps, apps/console/dist/main.js]
          env:
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: console, key: sasl.jaas.config } }
            - name: REDIS_URL
              valueFrom: { secretKeyRef: { name: ticketing, key: REDIS_URL } }
            - name: OPERATOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: OPERATOR_SECRET, optional: true } }
            - name: DOOR_SECRET
              valueFrom: { secretKeyRef: { name: ticketing, key: DOOR_SECRET, optional: true } }
            # Repeated here, so that an overlay that replaces the config map does not open the console.
            - { name: PROTECT_CONSOLE, value: 'true' }
            - { name: BOOKING_API_URL, value: 'http://booking-api' }
            - { name: CONSOLE_URL, value: 'http://localhost:8081' }
            - name: PUBLIC_MAP_URL
              valueFrom: { configMapKeyRef: { name: ticketing, key: MAP_URL } }
            - { name: MAP_URL, value: 'http://seat-projector' }
