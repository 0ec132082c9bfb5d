{{- range splitList " " (include "raftify.roles" .) }}
{{- $role := list $ . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "raftify.name" $role | quote }}
spec:
  selector: {{ include "raftify.labels" $role }}
  ports:
    - {name: http, port: 80, targetPort: http}
{{- end }}
