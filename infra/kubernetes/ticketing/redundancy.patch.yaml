# Settings of the services that can have several pods.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: all
spec:
  template:
    spec:
      containers:
        - name: app
          # After the loss of a node, the remaining pod may be slow for a while, and a restart would leave none.
          livenessProbe: { failureThreshold: 12 }
      # A lost node can take a pod of the cluster's DNS with it. Each query to that pod would otherwise wait for 5 s.
      dnsConfig:
        options: [{ name: timeout, value: '1' }, { name: attempts, value: '5' }]
      # The pods prefer different nodes and zones. Only those of the same template count, because the old pods of an upgrade
      # could otherwise push both new ones onto one node. server.patch.yaml has the other fields of this constraint.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [app.kubernetes.io/name, pod-template-hash]
      # Not a second constraint, because the scheduler would then ignore both on nodes that have no zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: { app.kubernetes.io/part-of: seatlog }
                matchLabelKeys: [app.kubernetes.io/name, pod-template-hash]
