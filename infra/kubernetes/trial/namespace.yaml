apiVersion: v1
kind: Namespace
metadata:
  name: seatlog-trial
  labels: { pod-security.kubernetes.io/enforce: restricted }
