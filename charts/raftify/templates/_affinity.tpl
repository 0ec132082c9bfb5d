{{/*
The user's affinity, with terms that keep a role's pods apart. Takes the root and the role.
Spread constraints would not do: the scheduler ignores all of them on a node that lacks the label of one.
*/}}
{{- define "raftify.affinity" -}}
{{- $values := (first .).Values }}
{{- $selector := dict "matchLabels" (include "raftify.labels" . | fromYaml) }}
{{- $node := dict "labelSelector" $selector "topologyKey" "kubernetes.io/hostname" }}
{{- $zone := dict "labelSelector" $selector "topologyKey" "topology.kubernetes.io/zone" }}
{{- $added := dict }}
{{- if not (hasKey $values.podSpec "topologySpreadConstraints") }}
  {{- $terms := list (dict "weight" 100 "podAffinityTerm" $node) (dict "weight" 100 "podAffinityTerm" $zone) }}
  {{- $_ := set $added "preferredDuringSchedulingIgnoredDuringExecution" $terms }}
{{- end }}
{{- if (get $values (last .)).requireSeparateNodes }}
  {{- $_ := set $added "requiredDuringSchedulingIgnoredDuringExecution" (list $node) }}
{{- end }}
{{- $affinity := deepCopy ($values.podSpec.affinity | default dict) }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- range $kind, $terms := $added }}
  {{- $_ := set $apart $kind (concat (get $apart $kind | default list) $terms) }}
{{- end }}
{{- toJson (set $affinity "podAntiAffinity" $apart) }}
{{- end }}
