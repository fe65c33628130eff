/** The labels of the forms' inputs, by the part of the template that each sets. */
const LABELS: readonly (readonly [RegExp, string])[] = [
  [/^Cluster\.name$/, 'Name'],
  [/^Cluster\.talos\b/, 'Talos'],
  [/^Cluster\.kubernetes(\.version)?$/, 'Kubernetes'],
  [/^Cluster\.labels\b/, 'Labels'],
  [/^Cluster\.ttl\b/, 'Lifetime'],
  [/^Cluster\.upgradeOrder\b/, 'Upgrade order'],
  [/^Cluster\.maintenanceWindow\b/, 'Maintenance window'],
  [/^Cluster\.features\.authorizedNetworks\b/, 'Authorized networks'],
  [/^Cluster\.features\.auditLog\b/, 'Recorded requests'],
  [/^Cluster\.features\.workloadIdentity\b/, 'Workload identity'],
  [/^Cluster\.features\.serviceAddresses\b/, 'Number of service addresses'],
  [/^Cluster\.features\.backupConfiguration\b/, 'Backups'],
  [/^ControlPlane\.managed\.size$/, 'Control plane size'],
  [/^ControlPlane\.bootstrapSpec\b/, 'Backup'],
  [/^ControlPlane($|\.machineClass\b|\.managed$)/, 'Control plane'],
  [/^Workers\[(.+?)]\.machineClass\.name$/, 'Class of pool $1'],
  [/^Workers\[(.+?)]\.machineClass\.(size|autoscale)\b/, 'Size of pool $1'],
  [/^Workers\[(.+?)]\.nodeLabels\b/, 'Labels of pool $1'],
  [/^Workers\[(.+?)]\.nodeTaints\b/, 'Taints of pool $1'],
  [/^Workers\[(.+?)]\.repair\b/, 'Repairs of pool $1'],
  [/^Workers\[([^\]]+)](\.name|\.machineClass)?$/, 'Pool $1'],
];

/** Undefined for a path that no form sets, such as a patch. */
export function labelOfPath(path: string): string | undefined {
  const [pattern, label = ''] = LABELS.find(([one]) => one.test(path)) ?? [];
  return pattern?.exec(path)?.[0].replace(pattern, label);
}
