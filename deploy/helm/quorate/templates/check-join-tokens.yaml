{{- /* A join token decides whose machines an agent creates. By default, that is the provider of the control planes. */}}
{{- $agents := dict }}
{{- if .Values.kubevirt.enabled }}{{ $_ := set $agents "kubevirt" .Values.kubevirt }}{{ end }}
{{- range $name, $agent := .Values.proxmoxAgents }}{{ $_ := set $agents (print "proxmoxAgents." $name) $agent }}{{ end }}
{{- range $name, $bridge := .Values.omniBridges }}{{ $_ := set $agents (print "omniBridges." $name) $bridge }}{{ end }}
{{- $users := dict }}
{{- range $name, $agent := $agents }}
{{- $token := include "quorate.joinToken" (list $ $agent) }}
{{- if hasKey $users $token }}
{{- fail (printf "%s and %s have the same join token, so both would create the same provider's machines. Set joinToken for one of them to a token of its own, from: quorate provider token PROVIDER --tenant platform" (get $users $token) $name) }}
{{- end }}
{{- $_ := set $users $token $name }}
{{- end }}
