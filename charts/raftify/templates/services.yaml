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
{{- if .Values.grpc.service }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-grpc
spec:
  selector: {{ include "raftify.labels" (list . "members") }}
  ports:
    - {name: grpc, port: 9101}
{{- end }}
