/** The README of an export. Tests run its commands as they are written. */
import { AUTOSCALER } from '../autoscaling/autoscaler-pod';
import { MEMBERS_CONFIG_MAP } from '../konnectivity/agent-manifests';
import { DNS_DAEMON_SET } from '../konnectivity/node-local-dns';
import { AGENT } from '../konnectivity/konnectivity';
import { KONNECTIVITY_MARKER } from '../konnectivity/service-endpoints';
import { ISSUER_SERVICE } from '../machine-config/in-cluster-issuer';
import { RENEWAL_BINDING } from '../rotation/node-credentials';
import { formatTime } from '../shared/format-time';
import { safeName, SECRETS_KEY_FILE, type ExportPatches } from './export-patches';

export interface ExportedBackup {
  readonly clusterName: string;
  readonly takenAt: Date;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly snapshotFile: string;
}

export const EXPORT_WARNING =
  'Keep this export as secret as an admin kubeconfig. Its key decrypts every Secret in the snapshot, including the ' +
  "bootstrap token, which works until the cluster's next CA rotation, and any service-account tokens, which outlast it. " +
  'The snapshot also reveals the addresses of its machines.';

export const NO_TEMPLATE_WARNING =
  'The template of this deleted cluster was not kept. If it had patches, above all for subnets, the DNS domain or ' +
  'the CNI, add them to the talosctl gen config command.';

export const SERVICE_ADDRESSES_WARNING =
  'The service addresses stay with the old cluster. Give the load balancer in the new one addresses of its own network, ' +
  "and remove the node selector of MetalLB's L2Advertisement.";

const flags = (flag: string, paths: readonly string[]): string =>
  paths.map((path) => ` \\\n  ${flag} @${path}`).join('');

function generateCommands(backup: ExportedBackup, patches: ExportPatches): string {
  const { layout, controlPlane, worker, pools } = patches;
  return [
    'umask 077',
    `talosctl gen config ${safeName(backup.clusterName)} "$ENDPOINT" --install-disk "$DISK" \\
  --talos-version v${layout} --kubernetes-version ${backup.kubernetesVersion}` +
      flags('--config-patch-control-plane', controlPlane) +
      flags('--config-patch-worker', worker),
    ...pools.map(
      ({ name, patches: own }) =>
        `talosctl machineconfig patch worker.yaml --output worker-${name}.yaml${flags('--patch', own)}`,
    ),
    'talosctl gen secrets --from-controlplane-config controlplane.yaml',
  ].join('\n');
}

/** @param now every Node in the snapshot is older, and every Node of the new cluster is newer. */
export const exportInstructions = (
  backup: ExportedBackup,
  patches: ExportPatches,
  warnings: readonly string[],
  now: Date,
): string => `# Run ${backup.clusterName} without Quorate

This is the cluster's etcd data of ${formatTime(backup.takenAt)}. The contents of volumes are not included.

${warnings.map((warning) => `**${warning}**`).join('\n\n')}

You need kubectl, talosctl ${backup.talosVersion}, and a machine in maintenance mode with Talos ${backup.talosVersion}.
Run the commands in this directory, in one shell. The new cluster runs the same workloads as the old one, so first
stop those that must not run twice.

## 1. Generate the configs

Set the new control-plane machine's address and install disk, and the new cluster's endpoint:

\`\`\`sh
NODE=192.0.2.10 DISK=/dev/sda ENDPOINT=https://192.0.2.10:6443
\`\`\`

The configs get new CAs and tokens, the cluster's patches, and the key in \`${SECRETS_KEY_FILE}\`. Add the patches of
single machines, system extensions and kernel arguments yourself; \`template/\` lists them. To run pods on the
control plane, add a patch with \`cluster.allowSchedulingOnControlPlanes: true\`.

\`\`\`sh
${generateCommands(backup, patches)}
\`\`\`

Keep \`secrets.yaml\`, and generate any later config with \`--with-secrets secrets.yaml\`.

## 2. Restore etcd

\`\`\`sh
export TALOSCONFIG="$PWD/talosconfig"
talosctl config endpoint "$NODE"
talosctl config node "$NODE"
talosctl apply-config --insecure --nodes "$NODE" --file controlplane.yaml
until talosctl bootstrap --recover-from ${backup.snapshotFile}; do sleep 10; done
talosctl kubeconfig kubeconfig
\`\`\`

The bootstrap fails until Talos is installed, which takes a few minutes.

## 3. Remove the old credentials, Nodes and Quorate's objects

**Never run this against the old cluster.** It waits until Talos has created the new bootstrap token. The API server
recreates the deleted ConfigMap without the old CAs. In a backup from during a CA rotation, kubelets cannot renew their
certificates until the binding has its subject again.

\`\`\`sh
export KUBECONFIG="$PWD/kubeconfig"
TOKEN=bootstrap-token-$(sed -n 's/^ *bootstraptoken: \\(.*\\)\\..*/\\1/p' secrets.yaml)
until kubectl -n kube-system get secret "$TOKEN"; do sleep 10; done
kubectl -n kube-system delete secret --field-selector "type=bootstrap.kubernetes.io/token,metadata.name!=$TOKEN"
kubectl delete certificatesigningrequests --all
kubectl set subject clusterrolebinding ${RENEWAL_BINDING} --group system:nodes
kubectl delete secret --all-namespaces --field-selector type=kubernetes.io/service-account-token
kubectl -n kube-system delete configmap extension-apiserver-authentication
kubectl delete --ignore-not-found clusterrolebinding/quorate:cluster-admins clusterrolebinding/quorate:viewers \\
  clusterrole/quorate:viewer endpointslice/kubernetes-ipv6 endpoints/kubernetes
kubectl -n ${AGENT.namespace} delete --ignore-not-found daemonset/${AGENT.name} \\
  daemonset/${AGENT.name}-control-plane serviceaccount/${AGENT.name} configmap/${MEMBERS_CONFIG_MAP.name} \\
  configmap/${KONNECTIVITY_MARKER.name}
kubectl -n ${AUTOSCALER.namespace} delete --ignore-not-found deployment/${AUTOSCALER.name}
kubectl -n ${AUTOSCALER.namespace} delete --ignore-not-found clusterrolebinding,clusterrole,rolebinding,role ${AUTOSCALER.user}
for service in $(kubectl -n ${ISSUER_SERVICE.namespace} get services -o name | grep /${ISSUER_SERVICE.prefix}); do
  kubectl -n ${ISSUER_SERVICE.namespace} delete "$service"
done
if kubectl -n kube-system delete --ignore-not-found daemonset/${DNS_DAEMON_SET.name} | grep deleted; then
  kubectl -n kube-system patch service kube-dns -p '{"spec":{"internalTrafficPolicy":"Cluster","trafficDistribution":null}}'
fi
OLD='{{range .items}}{{if le .metadata.creationTimestamp "${formatTime(now)}"}}{{.metadata.name}} {{end}}{{end}}'
for node in $(kubectl get nodes -o go-template="$OLD"); do kubectl delete node "$node"; done
\`\`\`

## 4. Add the workers

Boot new machines into maintenance mode, or remove your own from the old cluster, which wipes them. Give each
\`worker.yaml\`, or \`worker-POOL.yaml\` if its pool has one. More control-plane machines join with \`controlplane.yaml\`.

\`\`\`sh
talosctl apply-config --insecure --nodes "$WORKER" --file worker.yaml
\`\`\`

Kubernetes recreates the old Nodes' pods within about two minutes. If an admission webhook blocks that because its own
pods are gone, set its \`failurePolicy\` to \`Ignore\` until they run. Old kubeconfigs and service-account tokens do not
work here, so issue new ones, and give the new issuer to any cloud account that trusted the old one.
`;
