/** SQL that gives each row of `cluster_machines` its machine request. Without one, the machine counts as removed. */
export const REQUEST_LISTED_MACHINES = `
  INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
  SELECT m.id, p.tenant_id, m.cluster_id, gen_random_uuid(), p.id, m.name, '{}'
  FROM cluster_machines m, providers p WHERE p.alias = 'default'`;
