apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote .Release.Name }}
data:
  # The JDK remembers a missing name for 10 s, and no system property overrides that.
  dns.security: networkaddress.cache.negative.ttl=1
  {{- /* These files are outside the pod template, so that growing, shrinking and the end of a restore restart no member. */}}
  {{- range $i := until (int .Values.members.replicas) }}
  {{ $.Release.Name }}-{{ $i }}.yml: |
    raftify.node-id: {{ $.Release.Name }}-{{ $i }}
    raftify.cluster.peers: {{ include "raftify.addresses" (list $ 7400) }}
    raftify.cluster.join: {{ ge $i (int $.Values.members.founders) }}
    {{- with $.Values.backup.restore }}
    raftify.backup.restore: {{ quote . }}
    {{- end }}
    {{- with $.Values.backup.resume }}
    raftify.backup.resume: {{ quote . }}
    {{- end }}
    {{- with $.Values.backup.abandoned }}
    raftify.backup.abandoned: {{ join "," . | quote }}
    {{- end }}
  {{- end }}
