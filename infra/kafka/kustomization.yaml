# Deprecated: use infra/kubernetes. This file and the links `ticketing` and `monitoring` keep the released paths working.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: seatlog
resources: [strimzi, ticketing]
images:
  - name: seatlog-ticketing
    newName: registry.example.com/seatlog-ticketing
    newTag: 0.14.0
  - { name: seatlog-tools, newName: registry.example.com/seatlog-tools, newTag: 0.14.0 }
