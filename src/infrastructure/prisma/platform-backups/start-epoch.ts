/** Ends all leases, sessions and cached state of records that are older than the machines, and holds every cluster. */
import { RECOVERED } from '../../../domain/planner/backups/platform-recovery';
import { CONSENT_VALID_MS } from '../../../domain/machines/confirm-identity';
import { RESTART_NOTICES } from '../../../database/statements/restart-notices';

/** Runs one statement in the caller's transaction. */
export type Execute = (statement: string, values: readonly string[]) => Promise<unknown>;

export interface Epoch {
  /** What is added to fencing tokens and sequences, to exceed every value that the records lack. */
  readonly step: bigint;
  /** The time up to which the records are complete. */
  readonly until: string;
  /** Whether the records may lack more than the last seconds. */
  readonly isIncomplete: boolean;
  /** The last sequence number that the outbox relay assigned. */
  readonly published: string;
}

export const RESTORE_STEP = 2n ** 32n;
/** A restore may follow, and must exceed the values of this epoch too. */
export const LOSS_STEP = RESTORE_STEP / 2n;

/** $1 is the time of the last record. */
const statementsOf = (step: bigint): readonly string[] => [
  // Keep each lease's owner, so that the next worker sees a takeover and closes the unfinished steps in the journal.
  `UPDATE reconcile_keys SET fence = fence + ${step}, lease_expires_at = '-infinity', due_at = now(), failures = 0,
     unobserved_since = NULL, urgency = 'urgent', queued_since = NULL, check_at = NULL`,
  // A lease without an owner or an expiry stops provider agents from acting on the machine requests.
  `UPDATE machine_requests SET fencing_token = fencing_token + ${step}, lease_holder = NULL, lease_expires_at = '9999-12-31Z', power_action = NULL`,
  // A machine may have installed Talos and joined etcd since the last record, so none is restarted to join again.
  `UPDATE machine_requests SET phase = 'Provisioned' WHERE rejoin_asked_at IS NOT NULL AND phase NOT LIKE 'Deprovision%'`,
  `UPDATE machine_requests SET can_rejoin = false WHERE can_rejoin`,
  // A deletion may have been carried out since the last record, and the machine's ID reused. What allowed it has expired.
  `UPDATE machine_requests SET deletion_approved_at = NULL WHERE deletion_approved_at IS NOT NULL`,
  `DELETE FROM machine_marks WHERE kind = 'end' AND is_override`,
  `UPDATE machines SET reset_sent_at = least(reset_sent_at, now() - interval '${CONSENT_VALID_MS} milliseconds')
   WHERE reset_sent_at IS NOT NULL AND request_id IN (SELECT id FROM machine_requests WHERE gate_opened_at IS NOT NULL)`,
  `UPDATE machine_links SET seen_at = NULL WHERE request_id IN (SELECT id FROM machine_requests WHERE gate_opened_at IS NOT NULL)`,
  // The lease holder's copy of a provider's state may be newer than the records, so it must load them again.
  `UPDATE provider_states SET fencing_token = fencing_token + ${step}, lease_holder = NULL, lease_expires_at = NULL`,
  // The firewalls know of later service addresses. With the time, a second restore of these records gets another revision.
  `UPDATE service_ranges SET revision = greatest(revision + ${step}, (extract(epoch FROM now()) * 1e6)::bigint)`,
  `UPDATE service_ranges SET unverified_since = revision`,
  `UPDATE backup_schedules SET claimed_by = NULL, claimed_until = NULL`,
  // Machine configs may have changed since the last record. The reconciler reads them to find out.
  `UPDATE machines SET facts_at = NULL, missing_since = NULL, config_change = NULL, verified_change = NULL, config_hash = CASE WHEN config_hash IS NOT NULL THEN 'unknown' END`,
  // Revoke all logins, open invitations and sessions, or those that ended after the backup would be valid again.
  `UPDATE api_tokens SET revoked_at = now() WHERE subject IS NOT NULL AND revoked_at IS NULL`,
  `UPDATE invitations SET revoked_at = now() WHERE accepted_at IS NULL AND revoked_at IS NULL`,
  `DELETE FROM browser_sessions`,
  `DELETE FROM backup_downloads`,
  `UPDATE support_sessions SET ended_at = now(), ended_by = 'restore' WHERE ended_at IS NULL`,
  `UPDATE clusters SET recovery = jsonb_build_object('at', now(), 'backupAt', $1::text)`,
  // A lifetime may have been extended or removed since the last record.
  RESTART_NOTICES,
  // The backup may be of a cluster that was on hold after an earlier restore.
  `UPDATE clusters SET conditions = jsonb_path_query_array(conditions, '$[*] ? (@.type != "${RECOVERED}")')`,
  `UPDATE clusters SET restore = restore || '{"mayHaveEnded": true}' WHERE restore IS NOT NULL`,
  // A claim may be missing from the records, so no standby stays in its pool.
  `UPDATE clusters SET standby_timeline = NULL WHERE standby_timeline IS NOT NULL`,
  // The journal has no reconcile keys, so those of claimed clusters may still name the standby tenant.
  `UPDATE reconcile_keys k SET tenant_id = c.tenant_id FROM clusters c WHERE k.key = 'cluster:' || c.id AND k.tenant_id <> c.tenant_id`,
  `UPDATE journal_state SET timeline = gen_random_uuid(), last_number = 0`,
];

/** A service address may have been assigned and released in the lost changes. No firewall would show that. */
const REST_FREE_ADDRESSES = 'UPDATE service_ranges SET rests_from = now()';

export async function startEpoch(
  execute: Execute,
  { step, until, isIncomplete, published }: Epoch,
): Promise<void> {
  for (const statement of [...(isIncomplete ? [REST_FREE_ADDRESSES] : []), ...statementsOf(step)]) {
    await execute(statement, statement.includes('$1') ? [until] : []);
  }
  // Force all watches to list again.
  await execute(
    `SELECT setval('outbox_published_seq', $1::bigint + ${step}), setval('outbox_pruned_seq', $1::bigint + ${step})`,
    [published],
  );
}
