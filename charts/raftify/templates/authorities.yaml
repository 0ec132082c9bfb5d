{{- if eq .Values.tls "cert-manager" -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ .Release.Name }}-self-signed
spec:
  selfSigned: {}
{{- /* Any certificate of the peers' CA can join the cluster, so clients get theirs from another. */}}
{{- range compact (list "peer" (ternary "" "grpc" (empty (include "raftify.grpc" .)))) }}
{{- $name := printf "%s-%s-ca" $.Release.Name . }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
spec:
  isCA: true
  commonName: {{ $name }}
  secretName: {{ $name }}
  duration: 87600h
  # With a new key, pods from before and after a renewal would not trust each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $.Release.Name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
spec:
  ca: {secretName: {{ $name }}}
{{- end }}
{{- end }}
