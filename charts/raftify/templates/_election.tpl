{{/* The default of members.unreadySeconds: four election timeouts, and at least 4. */}}
{{- define "raftify.unreadySeconds" -}}
{{- $timeout := include "raftify.property" (list . "raftify.election.timeout") }}
{{- range regexFindAll "\\$\\{[^}]*}" $timeout -1 }}
  {{- $placeholder := trimAll "${}" . | splitn ":" 2 }}
  {{- $timeout = replace . (include "raftify.property" (list $ $placeholder._0) | default $placeholder._1) $timeout }}
{{- end }}
{{- max 4 (include "raftify.seconds" $timeout | mulf 4 | ceil) }}
{{- end }}

{{/* The seconds of a duration such as 5s, 1m 30s, PT2.5S or 5000, which means milliseconds. */}}
{{- define "raftify.seconds" -}}
{{- $units := dict "^ns" 0.000000001 "^us" 0.000001 "^(ms|milli|$)" 0.001 "^s" 1 "^m(in|$)" 60 "^h" 3600 }}
{{- $seconds := 0 }}
{{- range $part := regexFindAll "[0-9.]+[a-z]*" (lower . | nospace) -1 }}
  {{- range $unit, $factor := $units }}
    {{- if regexMatch $unit (regexFind "[a-z]*$" $part) }}
      {{- $seconds = regexFind "[0-9.]+" $part | mulf $factor | addf $seconds }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $seconds }}
{{- end }}

{{/* The value that the chart's values give a Spring property of the members; empty if none. Takes the root and the name. */}}
{{- define "raftify.property" -}}
{{- $values := (first .).Values }}
{{- $env := dict "JAVA_TOOL_OPTIONS" $values.members.javaOptions }}
{{- range $values.env }}{{ $_ := set $env .name .value }}{{ end }}
{{- $options := dict }}
{{- range regexFindAll "-D[^\\s=]+=\\S+" (print $env.JAVA_TOOL_OPTIONS " " $env.JDK_JAVA_OPTIONS) -1 }}
  {{- $option := trimPrefix "-D" . | splitn "=" 2 }}
  {{- $_ := set $options $option._0 $option._1 }}
{{- end }}
{{- $json := $env.SPRING_APPLICATION_JSON | default "{}" | fromJson }}
{{- $name := last . }}
{{- $value := "" }}
{{- /* From the lowest to the highest precedence. */}}
{{- range list $values.config $values.members.config $env $options $json }}
  {{- $value = include "raftify.lookUp" (list . $name) | default $value }}
{{- end }}
{{- $value }}
{{- end }}

{{/* Takes a map and a property's name. Like Spring, it accepts nested keys, dotted keys and the names of environment variables. */}}
{{- define "raftify.lookUp" -}}
{{- $wanted := regexReplaceAll "[^a-z0-9]" (last . | lower) "" }}
{{- $found := "" }}
{{- range $key, $value := first . }}
  {{- $name := regexReplaceAll "[^a-z0-9]" (lower $key) "" }}
  {{- if and (kindIs "map" $value) (hasPrefix $name $wanted) }}
    {{- $found = include "raftify.lookUp" (list $value (trimPrefix $name $wanted)) | default $found }}
  {{- else if and $value (eq $name $wanted) }}
    {{- $found = $value }}
  {{- end }}
{{- end }}
{{- $found }}
{{- end }}
