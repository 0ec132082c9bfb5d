{{- /* Rules that span several values. values.schema.json checks each value alone. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,43}$" .Release.Name) }}
  {{- fail "The release name becomes part of host names. Use a lowercase letter, then up to 43 letters, digits and hyphens." }}
{{- end }}
{{- with .Values }}
{{- if not .image }}
  {{- fail "image is empty. Set it to your application's image." }}
{{- end }}
{{- if gt (int .members.founders) (int .members.replicas) }}
  {{- fail "members.founders exceeds members.replicas. Lower members.founders." }}
{{- end }}
{{- if and $.Release.IsInstall (le (mul 2 .members.founders) (int .members.replicas)) }}
  {{- fail "members.founders is no majority of members.replicas, so a new cluster would elect no leader. Raise members.founders." }}
{{- end }}
{{- if gt (int .clients.minReplicas) (int .clients.maxReplicas) }}
  {{- fail "clients.minReplicas exceeds clients.maxReplicas. Raise clients.maxReplicas." }}
{{- end }}
{{- if and .grpc.coordination (not (include "raftify.grpc" $)) }}
  {{- fail "grpc.coordination needs the gRPC service. Set grpc.enabled or clients.enabled." }}
{{- end }}
{{- if and .grpc.service (not (include "raftify.grpc" $)) }}
  {{- fail "grpc.service needs the members to serve gRPC. Set grpc.enabled or clients.enabled." }}
{{- end }}
{{- if and .clients.useService (not .grpc.service) }}
  {{- fail "clients.useService needs the Service. Set grpc.service." }}
{{- end }}
{{- if and .backup.restore (not .backup.location) }}
  {{- fail "backup.restore names a backup, but backup.location is empty. Set it to where the backup is." }}
{{- end }}
{{- if ne (hasPrefix "/" .backup.location) (not (empty .backup.claim)) }}
  {{- fail "backup.claim and a directory in backup.location need each other, because backups must outlive the members' volumes. Set both, or use s3:// without a claim." }}
{{- end }}
{{- range list .http.port .http.managementPort }}
  {{- if has (int .) (list 7400 9101) }}
    {{- fail "The ports 7400 and 9101 serve Raft and gRPC. Choose another for http.port and http.managementPort." }}
  {{- end }}
{{- end }}
{{- range list "containers" "volumes" "enableServiceLinks" }}
  {{- if hasKey $.Values.podSpec . }}
    {{- fail (printf "podSpec.%s would replace the chart's own. Remove it; the values env, volumes and volumeMounts add to the pod." .) }}
  {{- end }}
{{- end }}
{{- end }}
