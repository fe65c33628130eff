# promtool test rules monitoring/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: an installation that is well has no alert, nor has one without clusters
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="inquorate",instance="a"}', values: '0x400' }
      - { series: 'quorate_signal_clusters{signal="stuck",instance="a"}', values: '0x400' }
      - { series: 'quorate_signal_clusters{signal="not-backed-up",instance="a"}', values: '0x400' }
      - { series: 'quorate_signal_age_seconds{signal="due",instance="a"}', values: '3x400' }
      - { series: 'quorate_signal_age_seconds{signal="unpublished",instance="a"}', values: '0x400' }
      - { series: 'quorate_signal_age_seconds{signal="failing",instance="a"}', values: '0x400' }
      - {
          series: 'quorate_operations_last_day{kind="create",outcome="succeeded",instance="a"}',
          values: '99x400',
        }
      - {
          series: 'quorate_operations_last_day{kind="create",outcome="failed",instance="a"}',
          values: '4x400',
        }
      - { series: 'quorate_provider_silence_seconds{provider="metal",instance="a"}', values: '12x400' }
      - { series: 'quorate_platform_backup_age_seconds{instance="a"}', values: '4000x400' }
      - { series: 'quorate_journal_backlog_age_seconds{instance="a"}', values: '2x400' }
      - { series: 'quorate_database_outdated{instance="a"}', values: '0x400' }
      - { series: 'quorate_database_unchecked{instance="a"}', values: '0x9 1 0x390' }
      - { series: 'quorate_nodejs_eventloop_lag_p99_seconds{instance="a"}', values: '0.02x400' }
      - { series: 'quorate_http_requests_total{route="/api/v1/a",status="200"}', values: '0+10000x400' }
      - { series: 'quorate_http_requests_total{route="/api/v1/a",status="500"}', values: '0+5x400' }
      - { series: 'quorate_http_requests_total{route="none",status="503"}', values: '0+9999x400' }
      - {
          series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="0.1"}',
          values: '0+10000x400',
        }
      - {
          series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="+Inf"}',
          values: '0+10005x400',
        }
    promql_expr_test:
      - { expr: 'ALERTS', eval_time: 20m, exp_samples: [] }
      - { expr: 'ALERTS', eval_time: 6h, exp_samples: [] }

  - name: what is wrong with clusters is told, once, whichever worker says so
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="inquorate",instance="a"}', values: '2x60' }
      - { series: 'quorate_signal_clusters{signal="inquorate",instance="b"}', values: '2x60' }
      - { series: 'quorate_signal_clusters{signal="stuck",instance="a"}', values: '1x60' }
      - { series: 'quorate_signal_clusters{signal="not-backed-up",instance="a"}', values: '1x60' }
      - {
          series: 'quorate_operations_last_day{kind="create",outcome="succeeded",instance="a"}',
          values: '20x60',
        }
      - { series: 'quorate_operations_last_day{kind="create",outcome="failed",instance="a"}', values: '2x60' }
      - { series: 'quorate_operations_last_day{kind="create",outcome="failed",instance="b"}', values: '2x60' }
      - {
          series: 'quorate_operations_last_day{kind="upgrade",outcome="failed",instance="a"}',
          values: '1x60',
        }
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="QuorateQuorumLost", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateClustersStuck", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateBackupsOverdue", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateOperationsFail", severity="ticket"}', value: 1 }

  - name: fifty clusters that are cut off together raise one alert
    interval: 1m
    input_series:
      - { series: 'quorate_remediation_breakers_open{instance="a"}', values: '2x120' }
      - { series: 'quorate_remediation_breakers_open{instance="b"}', values: '2x120' }
      - { series: 'quorate_remediation_breaker_clusters', values: '50x120' }
      - { series: 'quorate_signal_clusters{signal="inquorate"}', values: '50x120' }
      - { series: 'quorate_signal_clusters{signal="stuck"}', values: '50x120' }
      - { series: 'quorate_signal_clusters{signal="not-backed-up"}', values: '50x120' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 119m
        exp_samples:
          - { labels: '{alertname="QuorateRemediationPaused"}', value: 1 }

  - name: what is wrong with the platform is told
    interval: 1m
    input_series:
      - { series: 'quorate_signal_age_seconds{signal="due",instance="a"}', values: '90x60' }
      - { series: 'quorate_signal_age_seconds{signal="queued",instance="a"}', values: '4000x60' }
      - { series: 'quorate_signal_age_seconds{signal="lagging",instance="a"}', values: '400x60' }
      - { series: 'quorate_signal_age_seconds{signal="unpublished",instance="a"}', values: '40x60' }
      - { series: 'quorate_signal_age_seconds{signal="failing",instance="a"}', values: '1000x60' }
      - { series: 'quorate_provider_silence_seconds{provider="metal",instance="a"}', values: '130x60' }
      - { series: 'quorate_provider_silence_seconds{provider="cloud",instance="a"}', values: '10x60' }
      - { series: 'quorate_platform_backup_age_seconds{instance="a"}', values: '-1x60' }
      - { series: 'quorate_journal_backlog_age_seconds{instance="a"}', values: '0+60x60' }
      - { series: 'quorate_database_outdated{instance="a"}', values: '0x49 1x10' }
      - { series: 'quorate_database_unchecked{instance="a"}', values: '1x60' }
      - { series: 'quorate_nodejs_eventloop_lag_p99_seconds{instance="a"}', values: '0.4x60' }
      - { series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="1"}', values: '0+90x60' }
      - { series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="2.5"}', values: '0+100x60' }
      - { series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="+Inf"}', values: '0+100x60' }
    promql_expr_test:
      - expr: count by (alertname, severity, provider, method) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="QuorateFleetUnseen", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateReconcileLate", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateBacklogOld", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateWorkersLag", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateChangesUnpublished", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateReconcileFails", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateProviderSilent", severity="page", provider="metal"}', value: 1 }
          - { labels: '{alertname="QuoratePlatformBackupOld", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateJournalBehind", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateDatabaseOutdated", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateDatabaseUnchecked", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateProcessBusy", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateApiSlow", severity="ticket", method="GET"}', value: 1 }

  - name: few gateway ports, a link role without replicas, lost peers and an old certificate each raise an alert
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="stuck"}', values: '0x60' }
      - { series: 'quorate_gateway_ports{state="assigned"}', values: '32x20 33x40' }
      - { series: 'quorate_gateway_ports{state="free"}', values: '8x20 7x40' }
      - { series: 'quorate_link_replicas{state="active"}', values: '1x40 0x20' }
      - { series: 'quorate_link_replicas{state="standby"}', values: '1x20 0x40' }
      - { series: 'quorate_link_peers{state="Connected",instance="a"}', values: '10x10 0x50' }
      - { series: 'quorate_link_peers{state="Connected",instance="b"}', values: '0x10 10x29 4x20' }
      - { series: 'quorate_link_certificate_expiry_timestamp_seconds', values: '1210800x60' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 19m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="QuorateGatewayPortsLow", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateLinkDown", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateLinkStandbyMissing", severity="ticket"}', value: 1 }
          - { labels: '{alertname="QuorateLinkPeersDown", severity="page"}', value: 1 }
          - { labels: '{alertname="QuorateLinkCertificateExpires", severity="ticket"}', value: 1 }

  - name: errors page while they use up the budget fast, and no longer
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="stuck"}', values: '0x600' }
      - { series: 'quorate_http_requests_total{route="/api/v1/a",status="200"}', values: '0+100x600' }
      - {
          series: 'quorate_http_requests_total{route="/api/v1/a",status="500"}',
          values: '0x30 0+3x60 180x500',
        }
    alert_rule_test:
      - { eval_time: 30m, alertname: QuorateApiErrors, exp_alerts: [] }
      - eval_time: 90m
        alertname: QuorateApiErrors
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              { summary: '2.865% of requests are failing; the monthly error budget will run out within days' }
      - { eval_time: 130m, alertname: QuorateApiErrors, exp_alerts: [] }

  - name: a machine that fails every scrape, and slowly, raises no alert
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="stuck"}', values: '0x500' }
      - { series: 'quorate_http_requests_total{route="/api/v1/a",status="200"}', values: '0+100x500' }
      - series: 'quorate_http_requests_total{route="/api/v1/scrape",status="503",code="COMPONENT_UNAVAILABLE"}'
        values: '0+50x500'
      - { series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="0.1"}', values: '0+100x500' }
      - { series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="10"}', values: '0+100x500' }
      - {
          series: 'quorate_http_request_duration_seconds_bucket{method="GET",le="+Inf"}',
          values: '0+100x500',
        }
      - series: 'quorate_http_request_duration_seconds_bucket{method="GET",relayed="true",le="0.1"}'
        values: '0x500'
      - series: 'quorate_http_request_duration_seconds_bucket{method="GET",relayed="true",le="10"}'
        values: '0+50x500'
      - series: 'quorate_http_request_duration_seconds_bucket{method="GET",relayed="true",le="+Inf"}'
        values: '0+50x500'
    promql_expr_test:
      - { expr: 'ALERTS', eval_time: 20m, exp_samples: [] }
      - { expr: 'ALERTS', eval_time: 8h, exp_samples: [] }

  - name: Quorate's own failure on the route of scrapes pages
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="stuck"}', values: '0x30' }
      - series: 'quorate_http_requests_total{route="/api/v1/scrape",status="503",code="UNAVAILABLE"}'
        values: '0+50x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="QuorateApiErrors"}', value: 1 }]

  - name: errors that are few and go on are a ticket
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="stuck"}', values: '0x500' }
      - { series: 'quorate_http_requests_total{route="/api/v1/a",status="200"}', values: '0+200x500' }
      - { series: 'quorate_http_requests_total{route="/api/v1/a",status="502"}', values: '0+0.4x500' }
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8h
        exp_samples:
          - { labels: '{alertname="QuorateApiErrorsLast", severity="ticket"}', value: 1 }

  - name: an example credential pages once for all replicas, until it is replaced
    interval: 1m
    input_series:
      - { series: 'quorate_example_credentials{setting="SECRETS_KEY",instance="a"}', values: '1x5 stale' }
      - { series: 'quorate_example_credentials{setting="SECRETS_KEY",instance="b"}', values: '1x5 stale' }
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorateExampleCredentials
        exp_alerts:
          - exp_labels: { severity: page, setting: SECRETS_KEY }
            exp_annotations: { summary: 'The public example value of SECRETS_KEY is in use' }
      - { eval_time: 15m, alertname: QuorateExampleCredentials, exp_alerts: [] }

  - name: a member that cannot reach discovery pages until it can
    interval: 1m
    input_series:
      - { series: 'quorate_signal_clusters{signal="no-discovery",instance="a"}', values: '0 2x5 0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorateDiscoveryUnreachable
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations: { summary: 'Control-plane machines of 2 clusters cannot reach discovery' }
      - { eval_time: 10m, alertname: QuorateDiscoveryUnreachable, exp_alerts: [] }

  - name: a stalled fleet upgrade raises a ticket after 5 minutes, until it makes progress
    interval: 1m
    input_series:
      - { series: 'quorate_fleet_upgrades_stalled{instance="a"}', values: '0 1x8 0x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: QuorateFleetUpgradeStalled, exp_alerts: [] }
      - eval_time: 8m
        alertname: QuorateFleetUpgradeStalled
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations: { summary: '1 fleet upgrades or platform config rollouts make no progress' }
      - { eval_time: 12m, alertname: QuorateFleetUpgradeStalled, exp_alerts: [] }

  - name: a halted fleet upgrade raises a ticket until it is resumed
    interval: 1m
    input_series:
      - { series: 'quorate_fleet_upgrades_halted{instance="a"}', values: '0 1x5 0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorateFleetUpgradeHalted
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations: { summary: '1 fleet upgrades or platform config rollouts have halted' }
      - { eval_time: 10m, alertname: QuorateFleetUpgradeHalted, exp_alerts: [] }
