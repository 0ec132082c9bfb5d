{{- range splitList " " (include "raftify.roles" .) }}
{{- $role := list $ . }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "raftify.name" $role | quote }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "raftify.labels" $role }}
{{- end }}
