const SPEC = JSON.stringify({ shape: { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 } });

/** SQL that adds `count` unreachable machines of a new platform provider, `rack`, each in a cluster of its own. */
export const failingMachinesSql = (count: number): string => `
  WITH provider AS (
    INSERT INTO providers (id, tenant_id, name, hidden)
    SELECT gen_random_uuid(), id, 'rack', true FROM tenants WHERE kind = 'platform' RETURNING id, tenant_id
  ), requests AS (
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase)
    SELECT gen_random_uuid(), tenant_id, gen_random_uuid(), id, id, 'rack-' || n, '${SPEC}', 'Provisioned'
    FROM provider, generate_series(1, ${count}) n RETURNING *
  )
  INSERT INTO machines (id, tenant_id, provider_id, request_id, cluster_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, facts, history)
  SELECT id, tenant_id, provider_id, id, cluster_id, name, '', '', '{"contact": "unreachable"}',
         jsonb_build_object('healthyAt', now() - interval '1 hour', 'unhealthySince', now() - interval '1 minute',
           'outages', jsonb_build_object('talos', jsonb_build_object('since', now() - interval '1 minute', 'probes', 2)))
  FROM requests`;
