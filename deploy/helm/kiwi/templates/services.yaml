apiVersion: v1
kind: Service
metadata:
  name: {{ include "kiwi.name" $ }}
  labels:
    {{ include "kiwi.selector" $ }}
spec:
  # For clients: any node serves reads and writes.
  selector:
    {{ include "kiwi.selector" $ }}
  ports:
    {{- range until (int .Values.shards) }}
    - { name: redis{{ include "kiwi.portSuffix" . }}, port: {{ add 7379 . }}, targetPort: kiwi{{ include "kiwi.portSuffix" . }} }
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kiwi.name" $ }}-members
  labels:
    {{ include "kiwi.selector" $ }}
    app.kubernetes.io/component: members
spec:
  # Gives each node a name. They must find each other before any of them is ready. All ports of a
  # pod answer at its name, also those of further shards, cluster clients and Sentinel clients.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{ include "kiwi.selector" $ }}
  ports:
    {{- range until (int .Values.shards) }}
    - { name: kiwi{{ include "kiwi.portSuffix" . }}, port: {{ add 7379 . }}, targetPort: kiwi{{ include "kiwi.portSuffix" . }} }
    {{- end }}
