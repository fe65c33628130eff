import { MEMBER_CONDITIONS } from '../../domain/fleet-upgrades/fleet-member';
import { ELECTED_COMPONENTS } from '../../domain/kubernetes/leader-leases';
import { HALTS } from '../../domain/planner/status/condition-queries';
import { Prisma } from '../../generated/prisma/client';
import { IS_EXPOSED } from './exposed-clusters';

const FAILED_ON = Prisma.sql`
  SELECT jsonb_agg(DISTINCT CASE WHEN x.tenant_id = c.tenant_id THEN 'tenant'
                                 WHEN s.source_kind = 'managed' THEN 'managed' ELSE 'offered' END)
  FROM jsonb_to_recordset(c.stuck) AS stuck (name text, "waitsFor" text)
  JOIN machines x ON x.cluster_id = c.id AND x.hostname = stuck.name
  JOIN machine_sets s ON s.id = x.machine_set_id
  WHERE stuck."waitsFor" = ANY (${[...HALTS, 'ConfigRejected', 'InstallFailed']}::text[])`;

const REMAINING_WORKERS = Prisma.sql`
  CASE WHEN (SELECT bool_and(ltrim(x.talos_version, 'v') IS NOT DISTINCT FROM c.spec ->> 'talosVersion'
                             AND ltrim(x.kubernetes_version, 'v') IS NOT DISTINCT FROM c.spec ->> 'kubernetesVersion' AND x.ready)
             FROM cluster_machines x WHERE x.tenant_id = c.tenant_id AND x.cluster_id = c.id AND x.role = 'control-plane')
  THEN CASE WHEN c.conditions @> '[{"type": "WorkersReady", "status": "False"}]'
             AND NOT EXISTS (SELECT FROM machines x WHERE x.cluster_id = c.id
                             AND (x.upgrade IS NOT NULL OR x.kubernetes ? 'sent'))
            THEN 'blocked' ELSE 'upgrading' END END`;

const PROVIDERS = Prisma.sql`
  ARRAY(SELECT p.name FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
        JOIN providers p ON p.id = rs.provider_id OR p.id IN (
          SELECT provider_id FROM machine_requests WHERE tenant_id = rs.tenant_id AND request_set_id = rs.id AND abandoned_at IS NULL)
        WHERE s.tenant_id = c.tenant_id AND s.cluster_id = c.id AND s.source_kind = 'managed')`;

const PROBES = Prisma.sql`
  SELECT jsonb_build_object('latestAt', max(x.facts_at),
                            'resumedAt', max(greatest(x.history ->> 'resumedAt', x.history ->> 'linkOutageAt')))
  FROM machines x WHERE x.cluster_id = c.id AND x.gone_at IS NULL`;

const KONNECTIVITY_KILLED_AT = Prisma.sql`
  SELECT max(x.history ->> 'konnectivityKilledAt') FROM machines x WHERE x.cluster_id = c.id`;

const HAS_LEASE_WEBHOOK = Prisma.sql`
  SELECT bool_or(x.facts @> '{"blockingWebhooks": [{"blocks": ["leases"]}]}')
  FROM machines x WHERE x.cluster_id = c.id AND x.gone_at IS NULL`;

const LACKS_LEADER_PROOF = Prisma.sql`
  EXISTS (SELECT FROM machines x, jsonb_each(x.history -> 'runs') AS run
          WHERE x.cluster_id = c.id AND x.gone_at IS NULL AND run.key = ANY (${[...ELECTED_COMPONENTS]}::text[])
          GROUP BY run.key HAVING NOT bool_or(run.value ? 'hasLed'))`;

const ROLLED_BACK_DURING_KILLS = Prisma.sql`
  SELECT x.config_rejection -> 'duringKills' FROM machines x
  WHERE x.cluster_id = c.id AND x.config_rejection @> '{"rolledBack": true}' ORDER BY x.config_rejection ->> 'at' DESC LIMIT 1`;

const RESTORE_CANCELLED_AT = Prisma.sql`
  SELECT max(o.finished_at) FROM operations o
  WHERE o.tenant_id = c.tenant_id AND o.cluster_id = c.id AND o.error ->> 'code' = 'RESTORE_CANCELLED'`;

/** What a fleet upgrade needs to know of the cluster `c` of its member `m`, as JSON. */
export const MEMBER_CLUSTER = Prisma.sql`
  jsonb_build_object(
    'talosVersion', c.spec -> 'talosVersion', 'kubernetesVersion', c.spec -> 'kubernetesVersion',
    'state', c.state, 'isDeleting', c.delete_requested_at IS NOT NULL, 'isSelfHosted', NOT c.managed,
    'isObserved', c.observed_generation = c.generation
      AND c.observed_platform_config_id IS NOT DISTINCT FROM c.platform_config_id,
    'begunAt', m.begun_at, 'isStartedByTenant', m.begun_at IS NULL,
    'hasChanged', coalesce(c.generation > m.begun_generation, false),
    'move', c.move, 'isRestoring', c.restore IS NOT NULL, 'isRotating', c.ca_rotation IS NOT NULL,
    'providers', CASE WHEN m.state IN ('Waiting', 'Upgrading') THEN ${PROVIDERS} ELSE '{}' END,
    'isExposed', ${IS_EXPOSED},
    'isDown', coalesce(c.verdict ->> 'status' = 'unavailable', false),
    'newestBackupId', c.backup #> '{newest,id}', 'lastRestore', c.backup -> 'lastRestore',
    'restoreCancelledAt', CASE WHEN c.verdict ->> 'status' <> 'available' THEN (${RESTORE_CANCELLED_AT}) END,
    'pause', c.pause, 'upgradeHold', c.upgrade_hold, 'isRecovering', c.recovery IS NOT NULL,
    'heldPeriods', c.verdict -> 'heldPeriods', 'configWait', c.verdict -> 'configWait',
    'failsHealthCheck', coalesce(c.explain @> '{"refused": [{"reason": "HealthCheckNotPassed"}]}'
      AND c.health_checks @> '{"results": [{"state": "failed"}]}', false),
    'isTenantHalt', coalesce(c.failed_changes #>> '{release,cause}' = 'tenant'
      AND c.failed_changes #>> '{release,talosVersion}' = c.spec ->> 'talosVersion', false),
    'takesBack', c.takes_back_since IS NOT NULL, 'talosReturns', c.maintenance -> 'talosReturns',
    'isPlatformTalos', c.maintenance #> '{upgradedFrom,talosVersion,0}' IS NOT NULL,
    'failedOn', CASE WHEN c.stuck <> '[]' THEN (${FAILED_ON}) END,
    'remainingWorkers', CASE WHEN m.state = 'Upgrading' THEN ${REMAINING_WORKERS} END,
    'probes', CASE WHEN c.state <> 'Ready' OR m.state = 'Upgrading' THEN (${PROBES}) END,
    'konnectivityKilledAt', CASE WHEN c.state <> 'Ready' OR m.state = 'Upgrading' THEN (${KONNECTIVITY_KILLED_AT}) END,
    'hasLeaseWebhook', CASE WHEN c.state <> 'Ready' OR m.state = 'Upgrading' THEN (${HAS_LEASE_WEBHOOK}) END,
    'lacksLeaderProof', CASE WHEN m.state IN ('Waiting', 'Upgrading') THEN ${LACKS_LEADER_PROOF} END,
    'rolledBackDuringKills', CASE WHEN m.state = 'Upgrading' THEN (${ROLLED_BACK_DURING_KILLS}) END,
    'timing', jsonb_strip_nulls(jsonb_build_object('window', c.spec -> 'maintenanceWindow',
      'postponedUntil', c.maintenance -> 'postponedUntil', 'noticeUntil', m.notice_until)),
    'conditions', jsonb_path_query_array(c.conditions, '$[*] ? (@.type == $types[*])',
      ${JSON.stringify({ types: MEMBER_CONDITIONS })}::jsonb))`;
