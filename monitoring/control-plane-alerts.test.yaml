# promtool test rules monitoring/control-plane-alerts.test.yaml
rule_files: [control-plane-alerts.yaml]
evaluation_interval: 1m
tests:
  - name: no alert fires in a healthy hour or for a two-minute spike, and all fire in a bad hour
    interval: 1m
    input_series:
      - { series: 'quorate_control_plane_api_requests_per_second{cluster="a"}', values: '10x120' }
      - { series: 'quorate_control_plane_api_available{cluster="a"}', values: '1x58 0x61' }
      - { series: 'quorate_control_plane_monitored{cluster="a"}', values: '1x58 0x61' }
      - { series: 'quorate_control_plane_api_errors_per_second{cluster="a"}', values: '0.1x58 1x61' }
      - { series: 'quorate_control_plane_api_latency_p99_seconds{cluster="a"}', values: '0.2x58 3x61' }
      - { series: 'quorate_control_plane_etcd_quota_ratio{cluster="a"}', values: '0.5x58 0.9x61' }
      - { series: 'quorate_control_plane_etcd_fsync_p99_seconds{cluster="a"}', values: '0.005x58 0.3x61' }
      - { series: 'quorate_control_plane_etcd_leader_changes{cluster="a"}', values: '0x58 1x61' }
      - { series: 'quorate_control_plane_memory_ratio{cluster="a"}', values: '0.5x58 0.95x61' }
      - {
          series: 'quorate_control_plane_certificate_valid_seconds{cluster="a"}',
          values: '9000000x58 86400x61',
        }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 61m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing",cluster="a"})
        eval_time: 2h
        exp_samples:
          - { labels: '{alertname="ControlPlaneDown", severity="page"}', value: 1 }
          - { labels: '{alertname="ControlPlaneUnmonitored", severity="ticket"}', value: 1 }
          - { labels: '{alertname="ControlPlaneErrors", severity="page"}', value: 1 }
          - { labels: '{alertname="ControlPlaneSlow", severity="ticket"}', value: 1 }
          - { labels: '{alertname="ControlPlaneEtcdNearQuota", severity="page"}', value: 1 }
          - { labels: '{alertname="ControlPlaneEtcdSlowDisk", severity="ticket"}', value: 1 }
          - { labels: '{alertname="ControlPlaneEtcdLeaderFlapping", severity="ticket"}', value: 1 }
          - { labels: '{alertname="ControlPlaneSaturated", severity="ticket"}', value: 1 }
          - { labels: '{alertname="ControlPlaneCertificateExpiring", severity="ticket"}', value: 1 }
