# A service with one pod starts on another node 10 s after Kubernetes has noticed the loss of its own. Those with two keep
# the default of 300 s, because their other pod does the work, and so many starts would take CPU time from it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: all
spec:
  template:
    spec:
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
