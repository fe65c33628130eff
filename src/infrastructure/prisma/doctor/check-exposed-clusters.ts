/** The `doctor` check for managed control planes through which a tenant can reach the platform's machines or network. */
import { IS_EXPOSED } from '../../../database/statements/exposed-clusters';
import { managedDefaults, type InstallationProfile } from '../../../domain/clusters/installation-profile';
import { counted } from '../../../domain/shared/counted';
import { withClient } from '../database-checks';
import type { ConfigValues } from '../../../platform/config/config';

interface Findings {
  readonly profile: InstallationProfile | null;
  readonly registered: readonly string[];
  readonly withoutKonnectivity: readonly string[];
}

const MOST_NAMED = 20;

const FINDINGS = `
  WITH exposed AS (
    SELECT t.name || '/' || c.name AS name, c.hidden_nodes FROM clusters c JOIN tenants t ON t.id = c.tenant_id
    WHERE t.kind <> 'standby' AND c.delete_requested_at IS NULL AND ${IS_EXPOSED.sql}
  )
  SELECT (SELECT profile FROM tenants WHERE kind = 'platform'),
         ARRAY(SELECT name FROM exposed WHERE NOT hidden_nodes ORDER BY name) AS registered,
         ARRAY(SELECT name FROM exposed WHERE hidden_nodes ORDER BY name) AS "withoutKonnectivity"`;

export async function findExposedClusters(values: ConfigValues): Promise<string | undefined> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) => client.query<Findings>(FINDINGS));
  const [{ profile, registered, withoutKonnectivity }] = rows as [Findings];
  const { hiddenNodes } = managedDefaults({
    profile,
    controlPlaneNodes: values.CONTROL_PLANE_NODES,
    hasLink: values.LINK_URL !== undefined,
  });
  const exposed = [
    ...describe(
      registered,
      "registered control-plane nodes, so a tenant can run pods on the platform's machines",
    ),
    ...describe(
      withoutKonnectivity,
      "no konnectivity, so a tenant can make the API server dial the platform's network",
    ),
  ];
  const remedy =
    exposed.length === 0
      ? []
      : ['Preview their conversion with: quorate fleet convert --reason TEXT --dry-run.'];
  const setting = [
    'CONTROL_PLANE_NODES=registered exposes new clusters: remove it unless the machines are simulated.',
  ];
  return [...exposed, ...(hiddenNodes ? remedy : setting)].join(' ') || undefined;
}

function describe(names: readonly string[], fault: string): string[] {
  const more = names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : '';
  const list = `${names.slice(0, MOST_NAMED).join(', ')}${more}`;
  return names.length === 0
    ? []
    : [`${counted(names.length, 'cluster has', 'clusters have')} ${fault}: ${list}.`];
}
