{{/* The Spring properties of a role, from lowest to highest precedence. Takes the root and the role. */}}
{{- define "raftify.settings" -}}
{{- $root := first . }}
{{- $values := $root.Values -}}
{{- if and (eq (last .) "members") $values.members.deriveRevision -}}
raftify.deployment.revision: {{ include "raftify.revision" $root | quote }}
---
{{ end -}}
{{ toYaml ($values.config | default dict) }}
---
{{ toYaml ((get $values (last .)).config | default dict) }}
---
server.port: {{ int $values.http.port }}
management.server.port: {{ int ($values.http.managementPort | default $values.http.port) }}
{{ include (print "raftify.settings." (last .)) $root }}
{{- end }}

{{/*
A hash of the values that configure the members' application. The image is among them, because this revision hides one that the image sets.
The JVM's -X options size the process, as its resources do.
*/}}
{{- define "raftify.revision" -}}
{{- $inputs := pick .Values "image" "config" "env" "envFrom" "volumes" "volumeMounts" }}
{{- $options := regexReplaceAll "(^|\\s)-X\\S*" (.Values.members.javaOptions | default "") "" | trim }}
{{- list $inputs .Values.members.config $options | toJson | sha256sum | trunc 16 }}
{{- end }}

{{- define "raftify.settings.members" -}}
raftify.standalone: false
{{- with .Values.clusterName }}
raftify.cluster.name: {{ quote . }}
{{- end }}
# The volume's top directory is owned by root.
raftify.data-dir: /data/member
{{- with .Values.monitoring.runbookUrl }}
management.endpoint.raftconsole.troubleshooting-url: {{ print . "docs/troubleshooting.md" | quote }}
{{- end }}
{{- if eq .Values.tls "none" }}
raftify.transport.allow-insecure: true
{{- else }}
raftify.transport.ssl.bundle: raftify-peer
{{ include "raftify.bundle" "peer" }}
  reload-on-update: true
{{- end }}
{{- if include "raftify.grpc" . }}
raftify.service.enabled: true
{{- if .Values.grpc.coordination }}
raftify.service.coordination: true
{{- end }}
spring.grpc.server.port: 9101
{{- if ne .Values.tls "none" }}
spring.grpc.server.ssl: {enabled: true, bundle: raftify-server, client-auth: require}
{{ include "raftify.bundle" "server" }}
{{- else }}
raftify.service.allow-anonymous: true
{{- end }}
{{- end }}
{{- with .Values.backup }}
{{- if .location }}
raftify.backup:
  location: {{ quote .location }}
  interval: {{ .interval }}
  keep: {{ int .keep }}
  keep-daily: {{ int .keepDaily }}
  {{- with .s3.endpoint }}
  s3.endpoint: {{ quote . }}
  {{- end }}
  {{- with .s3.region }}
  s3.region: {{ quote . }}
  {{- end }}
  {{- if .s3.pathStyle }}
  s3.path-style: true
  {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "raftify.settings.clients" -}}
raftify.client.members: {{ if .Values.clients.useService }}{{ include "raftify.grpcHost" . }}:9101{{ else }}{{ include "raftify.addresses" (list . 9101) }}{{ end }}
{{- with .Values.clusterName }}
raftify.client.cluster-name: {{ quote . }}
{{- end }}
{{- if eq .Values.tls "none" }}
raftify.client.allow-insecure: true
{{- else }}
raftify.client.ssl.bundle: raftify-client
{{ include "raftify.bundle" "client" }}
{{- end }}
{{- end }}

{{/* Takes the certificate's purpose: peer, server or client. */}}
{{- define "raftify.bundle" -}}
spring.ssl.bundle.pem.raftify-{{ . }}:
  keystore.certificate: file:/etc/raftify/{{ . }}-tls/tls.crt
  keystore.private-key: file:/etc/raftify/{{ . }}-tls/tls.key
  truststore.certificate: file:/etc/raftify/{{ . }}-tls/ca.crt
{{- end }}
