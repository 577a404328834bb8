apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "kiwi.name" $ }}
  labels:
    {{ include "kiwi.selector" $ }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{ include "kiwi.selector" $ }}
