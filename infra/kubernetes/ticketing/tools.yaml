# The command line, as in `kubectl exec deploy/seatlog -- seatlog audit`. It runs in the folder of the backups.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seatlog
  labels: { app.kubernetes.io/name: seatlog }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: seatlog }
  template:
    metadata:
      labels: { app.kubernetes.io/name: seatlog, app.kubernetes.io/component: backups }
    spec:
      securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      # Only one node at a time can mount the volume of the backups.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/component: backups }
      terminationGracePeriodSeconds: 1800
      containers:
        - name: app
          command: [bash, -c, 'trap exit TERM; sleep infinity & wait']
          workingDir: /var/lib/seatlog/backups
          env:
            # The console's user may read everything, and change nothing.
            - name: KAFKA_SASL_JAAS_CONFIG
              valueFrom: { secretKeyRef: { name: console, key: sasl.jaas.config } }
            - { name: SEATLOG_TARGET, value: 'http://booking-api' }
            - { name: SEATLOG_LAB_DIR, value: /var/lib/seatlog/backups/lab }
            - { name: BACKUP_FOLDER, value: /var/lib/seatlog/backups }
            - { name: EVENTS_FOLDER, value: /var/lib/seatlog/events }
            - { name: SEATLOG_COMMAND, value: kubectl exec -it deploy/seatlog -- seatlog }
          # An upgrade lets running commands end. The brackets keep the pattern from matching this command.
          lifecycle:
            preStop:
              exec: { command: [bash, -c, 'while grep -qs "[a]pps/cli/" /proc/*/cmdline; do sleep 1; done'] }
          volumeMounts:
            - { name: backups, mountPath: /var/lib/seatlog/backups }
            - { name: events, mountPath: /var/lib/seatlog/events, readOnly: true }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: backups }
        - name: events
          configMap: { name: events, optional: true }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
spec:
  schedule: 17 3 * * *
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A job that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels: { app.kubernetes.io/name: backup, app.kubernetes.io/component: backups }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: { app.kubernetes.io/component: backups }
          containers:
            - name: app
              image: seatlog-tools:0.17.0
              command: [seatlog, backup, --daily]
              workingDir: /var/lib/seatlog/backups
              env:
                - name: DATABASE_URL
                  valueFrom: { secretKeyRef: { name: ticketing, key: DATABASE_URL } }
              terminationMessagePolicy: FallbackToLogsOnError
              resources:
                requests: { cpu: 50m, memory: 128Mi }
                limits: { memory: 1Gi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /var/lib/seatlog/backups }
                - { name: tmp, mountPath: /tmp }
                - { name: database-ca, mountPath: /etc/seatlog/database, readOnly: true }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: backups }
            - name: tmp
              emptyDir: {}
            - name: database-ca
              secret: { secretName: database-ca, optional: true }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
