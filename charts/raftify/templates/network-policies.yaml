{{- if .Values.networkPolicy.enabled }}
{{- range splitList " " (include "raftify.roles" .) }}
{{- $role := list $ . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "raftify.name" $role | quote }}
spec:
  podSelector:
    matchLabels: {{ include "raftify.labels" $role }}
  policyTypes: [Ingress]
  # A rule with an empty "from" would admit everyone, so it is left out.
  ingress:
    {{- with $.Values.networkPolicy.httpFrom }}
    - ports: [{port: http}]
      from: {{ toJson . }}
    {{- end }}
    {{- with $.Values.networkPolicy.managementFrom }}
    - ports: [{port: {{ include "raftify.actuatorPort" $ }}}]
      from: {{ toJson . }}
    {{- end }}
    {{- if eq . "members" }}
    - ports: [{port: 7400}]
      from:
        - podSelector:
            matchLabels: {{ include "raftify.labels" $role }}
    {{- if include "raftify.grpc" $ }}
    - ports: [{port: 9101}]
      from:
        - podSelector:
            matchLabels: {{ include "raftify.labels" (list $ "clients") }}
        {{- with $.Values.networkPolicy.grpcFrom }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
