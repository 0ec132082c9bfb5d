{{- if .Values.monitoring.enabled }}
{{- range splitList " " (include "raftify.roles" .) }}
{{- $role := list $ . }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "raftify.name" $role | quote }}
  labels: {{ toJson $.Values.monitoring.labels }}
spec:
  selector:
    matchLabels: {{ include "raftify.labels" $role }}
  podMetricsEndpoints:
    - port: {{ include "raftify.actuatorPort" $ }}
      path: {{ $.Values.http.actuatorPath }}/prometheus
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ include "raftify.name" $role | quote }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- /* Each series is limited to this release. Otherwise every release would raise the alerts of all. */}}
{{- $scope := printf "namespace=%q,job=~\"%s(-clients)?\"" .Release.Namespace .Release.Name }}
{{- $rules := .Files.Get "alerts.yml" | fromYaml }}
{{- $groups := list }}
{{- range $rules.groups }}
  {{- if or $.Values.backup.location (ne .name "raftify-backups") }}{{ $groups = append $groups . }}{{ end }}
  {{- range .rules }}
    {{- $scoped := regexReplaceAll "raftify_\\w+" .expr (printf "${0}{%s}" $scope) }}
    {{- $_ := set . "expr" (replace "}{" "," $scoped) }}
    {{- $_ := set .annotations "runbook_url" (print $.Values.monitoring.runbookUrl .annotations.runbook_url) }}
  {{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
