{{- if .Values.clients.enabled }}
{{- $role := list . "clients" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "raftify.name" $role }}
spec:
  selector:
    matchLabels: {{ include "raftify.labels" $role }}
  template:
    {{- include "raftify.pod" $role | nindent 4 }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "raftify.name" $role }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ include "raftify.name" $role }}}
  minReplicas: {{ int .Values.clients.minReplicas }}
  maxReplicas: {{ int .Values.clients.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ int .Values.clients.cpuUtilization }}}
{{- end }}
