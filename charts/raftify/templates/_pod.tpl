{{/* The pod template of a role. Takes the root and the role. */}}
{{- define "raftify.pod" -}}
{{- $root := first . }}
{{- $role := last . }}
{{- $values := $root.Values }}
{{- $own := get $values $role }}
{{- $member := eq $role "members" }}
{{- $grpc := and $member (include "raftify.grpc" $root) }}
{{- $actuator := include "raftify.actuatorPort" $root }}
{{- $certificates := list }}
{{- if ne $values.tls "none" }}
  {{- $certificates = list (ternary "peer" "client" $member) }}
  {{- if $grpc }}{{ $certificates = append $certificates "server" }}{{ end }}
{{- end -}}
metadata:
  labels: {{ include "raftify.labels" . }}
  annotations:
    # In the pod, not in the ConfigMap, so that a pod keeps its settings until the rollout replaces it.
    raftify/settings: |
      {{- include "raftify.settings" . | nindent 6 }}
    {{- with $values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- with omit $values.podSpec "affinity" }}{{ toYaml . | nindent 2 }}{{ end }}
  # Spring would read a variable such as SERVER_PORT as a property.
  enableServiceLinks: false
  affinity: {{ include "raftify.affinity" . }}
  containers:
    - name: application
      image: {{ $own.image | default $values.image | quote }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      resources: {{ toJson $own.resources }}
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: SPRING_CONFIG_ADDITIONAL_LOCATION
          value: file:/etc/raftify/settings/{{ $role }}.yml{{ if $member }},file:/etc/raftify/config/$(POD_NAME).yml{{ end }}
        - name: JAVA_TOOL_OPTIONS
          value: {{ $own.javaOptions | default "" | quote }}
        {{- with $values.env }}{{ toYaml . | nindent 8 }}{{ end }}
      envFrom:
        {{- if and $member $values.backup.s3.secret }}
        - secretRef: {name: {{ quote $values.backup.s3.secret }}}
        {{- end }}
        {{- with $values.envFrom }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - {name: http, containerPort: {{ int $values.http.port }}}
        {{- if ne $actuator "http" }}
        - {name: management, containerPort: {{ int $values.http.managementPort }}}
        {{- end }}
        {{- if $member }}
        - {name: raft, containerPort: 7400}
        {{- end }}
        {{- if $grpc }}
        - {name: grpc, containerPort: 9101}
        {{- end }}
      # Keeps serving until the Service stops routing here. It must not remove the member: a restart looks like a scale-down.
      lifecycle:
        preStop: {sleep: {seconds: 5}}
      startupProbe:
        httpGet: {path: {{ $values.http.actuatorPath }}/health/liveness, port: {{ $actuator }}}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: {{ div $values.startupSeconds 2 | add1 }}
      livenessProbe:
        httpGet: {path: {{ $values.http.actuatorPath }}/health/liveness, port: {{ $actuator }}}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: {{ div (add ($values.livenessSeconds | default 300) 9) 10 }}
      readinessProbe:
        httpGet: {path: {{ $values.http.actuatorPath }}/health/readiness, port: {{ $actuator }}}
        timeoutSeconds: 5
        {{- if $member }}
        periodSeconds: 1
        failureThreshold: {{ int ($own.unreadySeconds | default (include "raftify.unreadySeconds" $root)) }}
        {{- end }}
      volumeMounts:
        - {name: config, mountPath: /etc/raftify/config}
        - {name: raftify-settings, mountPath: /etc/raftify/settings}
        # For native libraries, the web server and `raftify backup`.
        - {name: tmp, mountPath: /tmp}
        {{- if $member }}
        - {name: data, mountPath: /data}
        {{- end }}
        {{- if and $member $values.backup.claim }}
        - {name: backups, mountPath: {{ quote $values.backup.location }}}
        {{- end }}
        {{- range $certificates }}
        - {name: {{ . }}-tls, mountPath: /etc/raftify/{{ . }}-tls, readOnly: true}
        {{- end }}
        {{- with $values.volumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - name: config
      configMap: {name: {{ quote $root.Release.Name }}}
    - name: raftify-settings
      downwardAPI:
        items:
          - path: {{ $role }}.yml
            fieldRef: {fieldPath: "metadata.annotations['raftify/settings']"}
    - name: tmp
      emptyDir: {}
    {{- if and $member $values.backup.claim }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ quote $values.backup.claim }}}
    {{- end }}
    {{- range $certificates }}
    - name: {{ . }}-tls
      {{- include "raftify.certificate" (list $root .) | nindent 6 }}
    {{- end }}
    {{- with $values.volumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}

{{/* The volume source of a certificate. Takes the root and the purpose: peer, server or client. */}}
{{- define "raftify.certificate" -}}
{{- $root := first . }}
{{- $purpose := last . }}
{{- if eq $root.Values.tls "secret" -}}
secret: {secretName: {{ $root.Release.Name }}-{{ $purpose }}-tls, defaultMode: 288} # 0440
{{- else -}}
csi:
  driver: csi.cert-manager.io
  readOnly: true
  volumeAttributes:
    csi.cert-manager.io/common-name: ${POD_NAME}
    {{- with dig "securityContext" "fsGroup" 0 $root.Values.podSpec }}
    csi.cert-manager.io/fs-group: {{ int . | quote }}
    {{- end }}
    {{- if eq $purpose "peer" }}
    csi.cert-manager.io/issuer-name: {{ $root.Release.Name }}-peer-ca
    csi.cert-manager.io/key-usages: digital signature,key encipherment,server auth,client auth
    {{- else }}
    csi.cert-manager.io/issuer-name: {{ $root.Release.Name }}-grpc-ca
    csi.cert-manager.io/key-usages: digital signature,key encipherment,{{ $purpose }} auth
    # Spring's gRPC server reads its certificate only at startup, so this one must last as long as the pod.
    csi.cert-manager.io/duration: 87600h
    {{- end }}
    {{- if eq $purpose "server" }}
    csi.cert-manager.io/dns-names: ${POD_NAME}.{{ include "raftify.domain" $root }}{{ if $root.Values.grpc.service }},{{ include "raftify.grpcHost" $root }}{{ end }}
    {{- end }}
{{- end }}
{{- end }}
