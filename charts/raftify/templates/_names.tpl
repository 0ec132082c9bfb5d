{{/* Nonempty if the members serve gRPC. */}}
{{- define "raftify.grpc" -}}
{{ if or .Values.grpc.enabled .Values.clients.enabled }}true{{ end }}
{{- end }}

{{/* The roles that have pods, separated by spaces. Each is also a key of the values. */}}
{{- define "raftify.roles" -}}
members{{ if .Values.clients.enabled }} clients{{ end }}
{{- end }}

{{/* The name of a role's workload and HTTP Service. Takes the root and the role. */}}
{{- define "raftify.name" -}}
{{ (first .).Release.Name }}{{ if eq (last .) "clients" }}-clients{{ end }}
{{- end }}

{{/* Takes the root and the role. */}}
{{- define "raftify.labels" -}}
{app.kubernetes.io/instance: {{ quote (first .).Release.Name }}, app.kubernetes.io/component: {{ last . }}}
{{- end }}

{{/* The domain of the members' host names. */}}
{{- define "raftify.domain" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The host name of the Service in front of the members' gRPC ports. */}}
{{- define "raftify.grpcHost" -}}
{{ .Release.Name }}-grpc.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Every member's address, separated by commas. Takes the root and the port. */}}
{{- define "raftify.addresses" -}}
{{- $root := first . }}
{{- range $i := until (int $root.Values.members.replicas) }}
  {{- if $i }},{{ end }}{{ $root.Release.Name }}-{{ $i }}.{{ include "raftify.domain" $root }}:{{ last $ }}
{{- end }}
{{- end }}

{{/* The name of the container port that serves the actuator. */}}
{{- define "raftify.actuatorPort" -}}
{{ if has (int .Values.http.managementPort) (list 0 (int .Values.http.port)) }}http{{ else }}management{{ end }}
{{- end }}
