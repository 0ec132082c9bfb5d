{{- $role := list . "members" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}-members
  replicas: {{ int .Values.members.replicas }}
  # OrderedReady would deadlock: the first pod needs the others.
  podManagementPolicy: Parallel
  # A stopped member still counts as a voter, so it needs its volume.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  selector:
    matchLabels: {{ include "raftify.labels" $role }}
  template:
    {{- include "raftify.pod" $role | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.members.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.members.storage }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-members
spec:
  clusterIP: None
  # Members must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{ include "raftify.labels" $role }}
  ports:
    - {name: raft, port: 7400}
    {{- if include "raftify.grpc" . }}
    - {name: grpc, port: 9101}
    {{- end }}
