-- Converts the rollouts and events of releases up to 0.7.0. The policy that lets it see them is created and dropped by
-- other migrations, because that locks a table until the commit. Lock cost: only the rows that change.

-- Only its message told why a cluster of a rollout had its state.
UPDATE fleet_upgrade_clusters SET cause = words.cause
FROM (VALUES ('Degraded', '^it is Degraded$'),
             ('NotDue', '^the cluster no longer needs this release$'),
             ('Restored', '^restored(;|$)'),
             ('NoRestoreNeeded', '^no restore was needed: '),
             ('NotRestored', '^not restored')) words (cause, pattern)
WHERE fleet_upgrade_clusters.cause IS NULL AND message ~ pattern;

-- Operators read these messages, which ended with a tenant's user and reason, or with its budgets.
CREATE FUNCTION without_tenant_names(message text) RETURNS text LANGUAGE sql IMMUTABLE AS $$
  SELECT regexp_replace(regexp_replace(message, '\y(paused|aborted) by (?:token|user|support):.*', '\1 by the tenant'),
                        '\yblocked by PodDisruptionBudget .*', 'blocked by a PodDisruptionBudget')
$$;
UPDATE fleet_upgrade_clusters SET message = without_tenant_names(message) WHERE message <> without_tenant_names(message);
UPDATE fleet_upgrades SET message = without_tenant_names(message) WHERE message <> without_tenant_names(message);
DROP FUNCTION without_tenant_names;

-- Only its message told which kind of rollout an event was about, or which resource and size it advised on.
UPDATE events SET topic = CASE
    WHEN reason = 'LargerSizeAdvised' THEN split_part(message, ' use was above ', 1) || ':'
      || coalesce(substring(message FROM 'Scale the control plane to size (.+)\.$'), '')
    WHEN message LIKE 'recovery %' THEN 'lost-site'
    WHEN message LIKE 'config rollout %' THEN 'config'
    ELSE 'drain'
  END
WHERE topic IS NULL
  AND (reason = 'LargerSizeAdvised'
       OR reason IN ('UpgradePlanned', 'FleetUpgradeSucceeded', 'FleetUpgradeHalted', 'FleetUpgradeStalled')
          AND message ~ '^(drain |planned maintenance|recovery |config rollout )');
