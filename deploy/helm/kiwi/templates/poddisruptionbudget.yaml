apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "kiwi.selector" $ }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{ include "kiwi.selector" $ }}
