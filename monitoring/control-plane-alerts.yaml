# Rules for the control planes that Prometheus scrapes through Quorate. Runbooks: docs/how-to/control-plane-alerts.md.
groups:
  - name: quorate-control-planes
    rules:
      - alert: ControlPlaneDown
        expr: quorate_control_plane_api_available == 0
        for: 3m
        labels: { severity: page }
        annotations: { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: no API server is ready' }
      - alert: ControlPlaneUnmonitored
        expr: quorate_control_plane_monitored == 0 or up{quorate_component="summary"} == 0
        for: 10m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: there are no recent metrics' }
      - alert: ControlPlaneErrors
        expr: quorate_control_plane_api_errors_per_second > 0.05 * quorate_control_plane_api_requests_per_second
        for: 10m
        labels: { severity: page }
        annotations:
          { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: more than 5% of API requests fail' }
      - alert: ControlPlaneSlow
        expr: quorate_control_plane_api_latency_p99_seconds > 1
        for: 15m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: API latency p99 is above 1 s' }
      - alert: ControlPlaneEtcdNearQuota
        expr: quorate_control_plane_etcd_quota_ratio > 0.85
        for: 10m
        labels: { severity: page }
        annotations:
          { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: etcd uses more than 85% of its quota' }
      - alert: ControlPlaneEtcdSlowDisk
        expr: quorate_control_plane_etcd_fsync_p99_seconds > 0.1
        for: 15m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: etcd fsync p99 is above 100 ms' }
      - alert: ControlPlaneEtcdLeaderFlapping
        expr: avg_over_time(quorate_control_plane_etcd_leader_changes[30m]) > 0.2
        for: 10m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: etcd changes its leader often' }
      - alert: ControlPlaneSaturated
        expr: quorate_control_plane_cpu_ratio > 0.9 or quorate_control_plane_memory_ratio > 0.9 or quorate_control_plane_disk_ratio > 0.85
        for: 30m
        labels: { severity: ticket }
        annotations:
          { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: a machine is short of CPU, memory or disk' }
      - alert: ControlPlaneCertificateExpiring
        expr: quorate_control_plane_certificate_valid_seconds < 30 * 86400
        for: 10m
        labels: { severity: ticket }
        annotations:
          { summary: '{{ $labels.tenant }}/{{ $labels.cluster }}: a certificate expires within 30 days' }
