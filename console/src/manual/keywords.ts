/**
 * The words in which people describe the task or the symptom of a section, where its title has others. The search ranks them
 * like a title. A path is below docs/how-to. A word that stands for another one everywhere belongs in synonyms.ts.
 */
export const KEYWORDS: Readonly<Record<string, string>> = {
  // Symptoms
  '../troubleshooting.md#a-talos-upgrade-has-failed': 'bad release, broken after upgrade',
  '../troubleshooting.md#a-cluster-does-not-become-ready':
    'new cluster or machine stuck in creating, provisioning, bootstrapping or pending',
  '../troubleshooting.md#kubectl-fails':
    'unable to connect, connection refused, timeout, API server unreachable, x509 certificate expired, unauthorized, forbidden',
  '../troubleshooting.md#workloads-do-not-run':
    'logs, exec, port-forward or admission webhook fails, DNS does not resolve, pods cannot reach each other',
  '../troubleshooting.md#a-change-does-not-finish':
    'upgrade, sync, config or deletion stuck halfway, hangs, not applied',
  '../troubleshooting.md#a-disruption-budget-blocks-a-drain': 'PDB, drain stuck, cannot evict pod',
  '../troubleshooting.md#a-machine-or-etcd-is-unhealthy': 'lost quorum, control plane down, degraded',
  '../troubleshooting.md#a-worker-is-notready-or-does-not-join':
    'new node booted but missing, does not appear, show up or register',
  '../troubleshooting.md#a-command-is-refused': 'permission denied, 403, 401, token invalid',
  '../troubleshooting.md#a-provider-is-full': 'out of capacity, no machines, no VM is created',
  '../troubleshooting.md#quorate-does-not-start': 'server crashes at startup, container exits',
  'choose-a-size.md#an-overloaded-control-plane': 'API server slow, latency, 429, out of memory',
  'etcd-maintenance.md#recovery-from-nospace': 'etcd full, database space exceeded',

  // Clusters
  'clusters.md#create-a-cluster': 'first cluster',
  'clusters.md#connect-with-kubectl': 'get or download a kubeconfig',
  'choose-a-size.md#one-machine-or-several': 'high availability, three control-plane nodes, production',
  'operate.md#resize-or-scale-a-cluster': 'number of workers, bigger control plane, scale up or down',
  'operate.md#lock-protect-or-replace-a-machine': 'broken, dead or faulty node, hardware failure',
  'operate.md#view-the-timeline': 'events, what happened to my cluster',
  'templates.md': 'cluster YAML example, syntax, fields',
  'templates.md#preview-and-sync': 'apply, validate, dry run, diff before applying',
  'templates.md#patch-the-machine-config':
    'kubelet settings, sysctl, API server flags, extra args, feature gates, admission plugins, NTP, max pods',
  'templates.md#export-or-revert-a-template': 'undo a change, previous revision, history',
  'templates.md#system-extensions-and-kernel-arguments': 'kernel module, driver, iSCSI, custom image',
  'config-rollouts.md#when-a-rollout-fails': 'bad patch broke the cluster, config rejected',
  'export.md': 'leave Quorate, migrate away, take the cluster elsewhere',
  '../concepts.md#who-is-responsible-for-what': 'shared responsibility, what is managed',
  '../compatibility.md#versions': 'supported Kubernetes and Talos versions, skew',

  // Workers and workloads
  'machines.md#add-a-worker-pool': 'more nodes',
  'machines.md#join-a-machine': 'bare metal, own server, ISO, PXE, behind NAT',
  'drains.md': 'take a node out safely, hardware maintenance, cordon, decommission',
  'pools.md#replace-the-workers': 'change the machine class, more CPU or memory, larger nodes',
  'add-ons.md#cilium': 'replace the default CNI or flannel, network policies, without kube-proxy',
  'add-ons.md#storage': 'persistent volumes, default storage class, CSI driver',
  'add-ons.md#kubectl-top-and-pod-autoscaling': 'metrics-server, HPA',
  '../networking.md#authorized-networks': 'restrict API access to office or VPN addresses',
  '../networking.md#ports': 'required firewall rules, DNS records, network requirements',

  // Upgrades and backups
  'upgrades.md': 'downtime during an upgrade',
  'upgrades.md#upgrade-kubernetes': 'skip a minor version',
  'upgrades.md#roll-back-an-upgrade': 'downgrade, previous version',
  'upgrades.md#follow-a-minor-version': 'turn automatic upgrades on or off, pin a version',
  'backups.md': 'take a backup now, what is included, persistent volume data',
  'backups.md#restore-one-namespace': 'accidentally deleted a namespace, object or resource',
  'backups.md#restore-into-a-new-cluster': 'clone, copy production to staging',
  'backups.md#schedule': 'how often, interval, frequency, RPO',
  'backups.md#retention': 'how long backups are kept',
  'renewals.md': 'certificates expire after a year, automatic renewal',
  'remediation.md': 'a control-plane node dies, self-healing',

  // Access
  'users.md#add-a-user': 'invite a teammate, give access, share a cluster',
  'users.md#remove-a-user': 'someone left the company or the team, offboard, revoke all access',
  'users.md#give-access-to-one-namespace': 'contractor, limit a developer, RBAC',
  'users.md#if-you-cannot-sign-in': 'locked out, forgot password',
  'credentials.md#create-an-api-token': 'service account for a script or a pipeline',
  'credentials.md#exec-kubeconfigs-for-daily-use': 'kubeconfig keeps expiring, long-lived, refresh',
  'credentials.md#recover-admin-access': 'locked out, lost the admin token or account',
  'credentials.md#rotate-a-clusters-cas': 'rotate certificates',
  'leaks.md#a-token-a-login-or-a-kubeconfig-was-stolen': 'lost laptop, committed to Git, revoke',
  'leaks.md#a-break-glass-kubeconfig-was-stolen': 'cluster-admin certificate, system:masters',
  'login.md': 'single sign-on for kubectl and the console',
  'kubernetes-audit.md': 'who deleted or changed a deployment, secret or other object',
  'support.md#what-operators-see-without-a-session':
    'can staff or the provider read my secrets or data, privacy',
  '../roles.md': 'read-only access, viewer',
  '../security.md#secrets-and-audit': 'encryption at rest of Kubernetes secrets, etcd and backups',

  // Monitoring
  'monitoring.md#read-logs': 'API server, scheduler, controller manager and etcd logs',
  'monitoring.md#read-the-verdict': 'is my cluster healthy, status',
  'notifications.md': 'be alerted when a cluster is down, or a backup or an upgrade fails',
  'usage.md#see-your-quota': 'quota exceeded, limit reached, how many clusters',

  // The installation
  'deploy.md#install-with-compose': 'Docker, self-host on one server',
  'deploy.md#high-availability': 'several replicas of the platform',
  'deploy.md#replace-images-and-mirror-registries': 'air-gapped, offline, without internet',
  'sizing.md': 'hardware requirements, CPU and memory, how many clusters, scale',
  'upgrade-quorate.md': 'update the platform itself, new release',
  'restore-the-platform.md': 'platform backup, PostgreSQL lost or corrupted, disaster recovery',
  '../outages.md': 'platform or management plane outage, do tenant clusters keep running',
  'proxmox.md': 'connect or add a provider',
  'host-maintenance.md': 'reboot or patch a hypervisor, evacuate',
  'capacity.md': 'free resources, running out of room',
  'operator-tokens.md#recover-access': 'locked out, lost the admin token or account',
  'rotate-keys.md#the-secrets-encryption-key': 'master key',
  'fleet.md#check-fleet-health': 'unhealthy or outdated clusters of all tenants, overview',
  'fleet-upgrades.md': 'upgrade all clusters of all tenants, canary, stages',
  'fleet-upgrades.md#set-a-version-policy': 'allow, restrict or deprecate versions',
  'alerts.md': 'monitor the platform itself, Prometheus rules',
  'support.md#open-a-session-as-a-platform-operator': "enter or debug a customer's cluster",
  'tenants.md#quotas': 'limit clusters, machines or resources per tenant',
  'tenants.md#suspend-a-tenant': 'abuse, unpaid, block a customer',
  'usage.md#bill-tenants': 'usage report, export CSV',
};
