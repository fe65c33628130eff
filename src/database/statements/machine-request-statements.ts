/** SQL that selects machine requests for agents. A test checks that it agrees with `chooseAction` in every case. */
import { Prisma } from '../../generated/prisma/client';

export const CLAIMABLE = Prisma.sql`
  (lease_expires_at IS NULL OR lease_expires_at <= now())
  AND CASE WHEN deprovision_requested_at IS NULL
    THEN phase IN ('Pending', 'Claimed', 'Provisioning') OR (phase = 'Failed' AND next_attempt_at <= now())
    ELSE gate_opened_at IS NOT NULL AND phase <> 'Deprovisioned'
      AND (phase <> 'Deprovisioning' OR next_attempt_at IS NULL OR next_attempt_at <= now())
  END`;

/** Matches every machine request that can be claimed or is leased. It is the predicate of machine_requests_open_idx. */
export const OPEN = Prisma.sql`(phase <> 'Provisioned' OR gate_opened_at IS NOT NULL)`;

export const HELD = Prisma.sql`(lease_holder IS NOT NULL AND lease_expires_at > now())`;

/** Whether a request repairs a set, or removes a machine of one that stays. A pool that only grows is like a creation. */
const IS_URGENT = Prisma.sql`CASE WHEN deprovision_requested_at IS NULL
  THEN spec ->> 'isRepair' IS NOT NULL OR rejoin_asked_at IS NOT NULL
  ELSE only_if_stopped OR EXISTS (
    SELECT FROM machine_requests p WHERE p.request_set_id = machine_requests.request_set_id AND p.deprovision_requested_at IS NULL)
  END`;

/**
 * Orders machine requests fairly across tenants, so that a large order does not block a small one. Urgent ones get four
 * times as many turns as the others. Requests from earlier releases have no tenant recorded, and are grouped by cluster.
 */
export const FAIR_ORDER = Prisma.sql`CASE WHEN ${IS_URGENT} THEN 1 ELSE 4 END *
  row_number() OVER (PARTITION BY coalesce(ordered_by, cluster_id), ${IS_URGENT} ORDER BY ${HELD} IS TRUE DESC, id)`;

export const ACTION = Prisma.sql`CASE WHEN deprovision_requested_at IS NULL THEN 'provision' ELSE 'deprovision' END`;

/** Claims machine requests and sets their phase as `nextPhase` does. Deprovisioning starts a new count of attempts. */
export const CLAIM = Prisma.sql`
  phase = CASE WHEN deprovision_requested_at IS NOT NULL THEN 'Deprovisioning'
               WHEN phase = 'Provisioning' THEN 'Provisioning' ELSE 'Claimed' END,
  attempt = CASE WHEN deprovision_requested_at IS NOT NULL AND phase <> 'Deprovisioning' THEN 1 ELSE attempt + 1 END,
  first_claimed_at = CASE WHEN phase = 'Pending' THEN coalesce(first_claimed_at, now()) ELSE first_claimed_at END,
  fencing_token = fencing_token + 1, next_attempt_at = NULL, step = NULL, updated_at = now(), version = version + 1`;

export const inMs = (ms: number): Prisma.Sql => Prisma.sql`now() + ${ms}::float8 * interval '1 millisecond'`;

/**
 * An agent that does not isolate clusters creates no machine of an offered class, unless the operator accepted that. One
 * that isolates them partly gets the requests, which are replacements because admission lets the class grow no further.
 */
export const isSafeFor = (agentId: string): Prisma.Sql => Prisma.sql`
  (offered_class IS NULL OR deprovision_requested_at IS NOT NULL
    OR EXISTS (SELECT FROM provider_agents a
               WHERE a.id = ${agentId}::uuid AND (a.isolates_clusters OR a.partly_isolates_clusters))
    OR NOT EXISTS (SELECT FROM machine_classes k WHERE k.tenant_id = machine_requests.tenant_id AND k.name = offered_class
                   AND NOT k.shared_network))`;

/** The request's machine exists, and must be stopped and booted with a fresh secret. */
export const IS_REJOIN = Prisma.sql`(rejoin_asked_at IS NOT NULL AND deprovision_requested_at IS NULL)`;

/** Holds for a row of `provider_agents a` that has been seen lately, and may therefore claim a request. */
export const IS_ACTIVE_AGENT = Prisma.sql`(a.revoked_at IS NULL AND a.last_heartbeat_at > now() - interval '1 day')`;

/** Holds for such a row that can give a machine a data disk. */
export const SUPPLIES_DATA_DISKS = Prisma.sql`(a.supports_data_disks AND ${IS_ACTIVE_AGENT})`;

/**
 * An agent without power operations would ignore the condition `only_if_stopped`, and would not keep the disk of an
 * abandoned machine, so it gets neither kind of request. One that cannot rejoin a machine would take it for a new one.
 * One without data disks sees a request for one only if no agent of its provider has them. It may then delete the
 * machine, and `AgentWork.claim` fails a provisioning with the reason.
 */
export const fitsAgent = (
  supportsPower: boolean,
  supportsRejoin = false,
  supportsDataDisks = false,
): Prisma.Sql => Prisma.sql`
  (${supportsPower}::boolean OR abandoned_at IS NULL AND (NOT only_if_stopped
    OR NOT (SELECT p.supports_power FROM providers p WHERE p.id = machine_requests.provider_id)))
  AND (${supportsRejoin}::boolean OR NOT ${IS_REJOIN})
  AND (${supportsDataDisks}::boolean OR spec #> '{shape,dataDiskBytes}' IS NULL OR NOT EXISTS (
    SELECT FROM provider_agents a
    WHERE a.tenant_id = machine_requests.tenant_id AND a.provider_id = machine_requests.provider_id AND ${SUPPLIES_DATA_DISKS}))`;
