# Rules for Prometheus. What each alert means and what to do: docs/how-to/alerts.md.
# severity: page is urgent; ticket can wait for the next working day.
groups:
  - name: quorate-clusters
    rules:
      - alert: QuorateRemediationPaused
        expr: max(quorate_remediation_breakers_open) > 0
        labels: { severity: page }
        annotations: { summary: 'Many machines failed at once; automatic remediation is paused' }
      # The next three fire only for more clusters than an open circuit breaker accounts for.
      - alert: QuorateQuorumLost
        expr: max(quorate_signal_clusters{signal="inquorate"}) > (max(quorate_remediation_breaker_clusters) or vector(0))
        for: 2m
        labels: { severity: page }
        annotations: { summary: '{{ $value }} control planes have no confirmed etcd quorum' }
      - alert: QuorateClustersStuck
        expr: max(quorate_signal_clusters{signal="stuck"}) > (max(quorate_remediation_breaker_clusters) or vector(0))
        for: 15m
        labels: { severity: ticket }
        annotations: { summary: '{{ $value }} clusters are stuck' }
      - alert: QuorateBackupsOverdue
        expr: max(quorate_signal_clusters{signal="not-backed-up"}) > (max(quorate_remediation_breaker_clusters) or vector(0))
        for: 15m
        labels: { severity: ticket }
        annotations: { summary: '{{ $value }} clusters have missed two etcd backups' }
      - alert: QuorateFleetUpgradeHalted
        expr: max(quorate_fleet_upgrades_halted) > 0
        labels: { severity: ticket }
        annotations: { summary: '{{ $value }} fleet upgrades or platform config rollouts have halted' }
      - alert: QuorateFleetUpgradeStalled
        expr: max(quorate_fleet_upgrades_stalled) > 0
        for: 5m
        labels: { severity: ticket }
        annotations: { summary: '{{ $value }} fleet upgrades or platform config rollouts make no progress' }
      - alert: QuorateOperationsFail
        expr: |
          sum(max by (kind) (quorate_operations_last_day{outcome="failed"})) >= 3
          and sum(max by (kind) (quorate_operations_last_day{outcome="failed"}))
            > 0.05 * sum(max by (kind, outcome) (quorate_operations_last_day))
        for: 15m
        labels: { severity: ticket }
        annotations: { summary: '{{ $value }} operations failed in the last 24 hours (over 5%)' }

  - name: quorate-network
    rules:
      - alert: QuorateGatewayPortsLow
        # An installation without gateway ports has none to run out of.
        expr: max(quorate_gateway_ports{state="free"}) < 0.25 * max(quorate_gateway_ports{state="assigned"})
        for: 5m
        labels: { severity: ticket }
        annotations: { summary: 'Only {{ $value }} gateway ports are free' }
      - alert: QuorateDiscoveryUnreachable
        expr: max(quorate_signal_clusters{signal="no-discovery"}) > 0
        for: 2m
        labels: { severity: page }
        annotations: { summary: 'Control-plane machines of {{ $value }} clusters cannot reach discovery' }
      - alert: QuorateLinkDown
        expr: max(quorate_link_replicas{state="active"}) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          { summary: 'No link replica is active; pods on linked workers are evicted after about 6 minutes' }
      - alert: QuorateLinkStandbyMissing
        expr: max(quorate_link_replicas{state="standby"}) == 0 and max(max_over_time(quorate_link_replicas{state="standby"}[1d])) > 0
        for: 15m
        labels: { severity: ticket }
        annotations: { summary: 'The link role has lost its last passive replica' }
      - alert: QuorateLinkPeersDown
        # Compared with 15 minutes ago, because tenants leave machines switched off.
        expr: |
          max(quorate_link_peers{state="Connected"}) < 0.5 * max(quorate_link_peers{state="Connected"} offset 15m)
          and on () max(quorate_link_peers{state="Connected"} offset 15m) >= 4
        for: 2m
        labels: { severity: page }
        annotations: { summary: 'Over half of the linked machines have disconnected; {{ $value }} are left' }
      - alert: QuorateLinkCertificateExpires
        expr: min(quorate_link_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 15m
        labels: { severity: ticket }
        annotations:
          { summary: 'The certificate of the link role expires in {{ $value | humanizeDuration }}' }

  - name: quorate-workers
    rules:
      - alert: QuorateFleetUnseen
        # quorate_clusters is absent on a new installation.
        expr: absent(quorate_signal_clusters)
        for: 5m
        labels: { severity: page }
        annotations: { summary: 'No worker is being scraped, or none can reach the database' }
      - alert: QuorateReconcileLate
        expr: max(quorate_signal_age_seconds{signal="due"}) > 60
        for: 5m
        labels: { severity: page }
        annotations:
          { summary: 'A check or a repair has waited for a worker for {{ $value | humanizeDuration }}' }
      - alert: QuorateBacklogOld
        expr: max(quorate_signal_age_seconds{signal="queued"}) > 3600
        labels: { severity: ticket }
        annotations:
          summary: 'A creation, upgrade or deletion has been queued for {{ $value | humanizeDuration }}'
      - alert: QuorateWorkersLag
        expr: max(quorate_signal_age_seconds{signal="lagging"}) > 300
        labels: { severity: page }
        annotations:
          summary: 'The workers have been too slow to probe a cluster for {{ $value | humanizeDuration }}'
      - alert: QuorateChangesUnpublished
        expr: max(quorate_signal_age_seconds{signal="unpublished"}) > 30
        for: 2m
        labels: { severity: page }
        annotations: { summary: 'A change has been in the outbox for {{ $value | humanizeDuration }}' }
      - alert: QuorateReconcileFails
        expr: max(quorate_signal_age_seconds{signal="failing"}) > 900
        labels: { severity: ticket }
        annotations: { summary: 'A cluster has failed to reconcile for {{ $value | humanizeDuration }}' }
      - alert: QuorateProviderSilent
        expr: max by (provider) (quorate_provider_silence_seconds) > 120
        for: 1m
        labels: { severity: page }
        annotations:
          {
            summary: 'No agent heartbeat from provider {{ $labels.provider }} for {{ $value | humanizeDuration }}',
          }
      - alert: QuoratePlatformBackupOld
        # -1: a worker that has not seen one since it started.
        expr: max(quorate_platform_backup_age_seconds) > 9000 or max(quorate_platform_backup_age_seconds) < 0
        for: 30m
        labels: { severity: ticket }
        annotations: { summary: 'No platform database backup in the last 2.5 hours' }
      - alert: QuorateJournalBehind
        expr: max(quorate_journal_backlog_age_seconds) > 60
        for: 4m
        labels: { severity: page }
        annotations:
          {
            summary: 'Database changes have not reached the backup store for {{ $value | humanizeDuration }}',
          }
      - alert: QuorateDatabaseOutdated
        expr: max(quorate_database_outdated) > 0
        labels: { severity: page }
        annotations: { summary: 'The database has lost changes, and all clusters are on hold' }
      - alert: QuorateDatabaseUnchecked
        expr: max(quorate_database_unchecked) > 0
        for: 2m
        labels: { severity: page }
        annotations: { summary: 'The database has restarted or failed over, and its journal cannot be read' }
      - alert: QuorateExampleCredentials
        expr: max by (setting) (quorate_example_credentials) > 0
        labels: { severity: page }
        annotations: { summary: 'The public example value of {{ $labels.setting }} is in use' }
      - alert: QuorateProcessBusy
        expr: quorate_nodejs_eventloop_lag_p99_seconds > 0.2
        for: 10m
        labels: { severity: ticket }
        annotations:
          { summary: '{{ $labels.instance }} is slow: event loop lag is {{ $value | humanizeDuration }}' }

  # SLO: 99.9% of requests have no server error over 30 days. The burn-rate alerts use a long and a short window,
  # so that they resolve soon after the errors stop. A cluster's failing or slow machine does not count.
  - name: quorate-api
    rules:
      - record: quorate:api_errors:ratio5m
        expr: sum(rate(quorate_http_requests_total{route=~"/api/.*",status=~"5..",code!="COMPONENT_UNAVAILABLE"}[5m])) / sum(rate(quorate_http_requests_total{route=~"/api/.*"}[5m]))
      - record: quorate:api_errors:ratio30m
        expr: sum(rate(quorate_http_requests_total{route=~"/api/.*",status=~"5..",code!="COMPONENT_UNAVAILABLE"}[30m])) / sum(rate(quorate_http_requests_total{route=~"/api/.*"}[30m]))
      - record: quorate:api_errors:ratio1h
        expr: sum(rate(quorate_http_requests_total{route=~"/api/.*",status=~"5..",code!="COMPONENT_UNAVAILABLE"}[1h])) / sum(rate(quorate_http_requests_total{route=~"/api/.*"}[1h]))
      - record: quorate:api_errors:ratio6h
        expr: sum(rate(quorate_http_requests_total{route=~"/api/.*",status=~"5..",code!="COMPONENT_UNAVAILABLE"}[6h])) / sum(rate(quorate_http_requests_total{route=~"/api/.*"}[6h]))
      - record: quorate:api_errors:ratio3d
        expr: sum(rate(quorate_http_requests_total{route=~"/api/.*",status=~"5..",code!="COMPONENT_UNAVAILABLE"}[3d])) / sum(rate(quorate_http_requests_total{route=~"/api/.*"}[3d]))
      - alert: QuorateApiErrors
        expr: |
          (quorate:api_errors:ratio1h > 14.4 * 0.001 and quorate:api_errors:ratio5m > 14.4 * 0.001)
          or (quorate:api_errors:ratio6h > 6 * 0.001 and quorate:api_errors:ratio30m > 6 * 0.001)
        labels: { severity: page }
        annotations:
          {
            summary: '{{ $value | humanizePercentage }} of requests are failing; the monthly error budget will run out within days',
          }
      - alert: QuorateApiErrorsLast
        expr: quorate:api_errors:ratio3d > 0.001 and quorate:api_errors:ratio6h > 0.001
        for: 1h
        labels: { severity: ticket }
        annotations:
          {
            summary: '{{ $value | humanizePercentage }} of requests failed over 3 days, above the error budget rate',
          }
      - alert: QuorateApiSlow
        expr: histogram_quantile(0.99, sum by (le, method) (rate(quorate_http_request_duration_seconds_bucket{relayed!="true"}[10m]))) > 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          { summary: 'p99 latency of {{ $labels.method }} requests is {{ $value | humanizeDuration }}' }
