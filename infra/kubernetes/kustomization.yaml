# The ticketing services on Apache Kafka, which Strimzi runs. docs/kubernetes.md explains this and the other overlays.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: seatlog
resources: [../kafka/strimzi, ticketing]
images:
  - name: seatlog-ticketing
    newName: registry.example.com/seatlog-ticketing
    newTag: 0.17.0
  - { name: seatlog-tools, newName: registry.example.com/seatlog-tools, newTag: 0.17.0 }
