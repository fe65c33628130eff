import { gone, type ProblemCode } from './problem-code';

export const PROVIDER_CODES: Readonly<Record<string, ProblemCode>> = {
  KERNEL_LOG_NOT_FOUND: {
    status: 404,
    title: 'Kernel log not found',
    help: 'quorate fleet kernel-logs lists the machines that have one.',
  },
  MACHINE_NOT_FOUND: { status: 404, title: 'Machine not found', help: 'quorate machine list shows the IDs.' },
  MACHINE_NOT_REMOVABLE: {
    status: 409,
    title: 'The machine cannot be removed',
    help: "Remove it from the cluster's template first. A provider's machine is removed at the provider.",
  },
  LINK_DISABLED: {
    status: 409,
    title: 'Joining machines is turned off',
    help: 'Ask the operator to set LINK_URL; see docs/networking.md.',
  },
  MACHINE_CLASS_NOT_FOUND: { status: 404, title: 'Machine class not found', help: gone },
  MACHINE_CLASS_NAME_TAKEN: {
    status: 409,
    title: 'The machine class name is already in use',
    help: 'Choose another name.',
  },
  MACHINE_CLASS_UNAVAILABLE: {
    status: 409,
    title: 'The machine class is unavailable',
    help: 'Use another class, or contact the platform operator.',
  },
  SERVICE_ADDRESSES_UNAVAILABLE: {
    status: 409,
    title: 'No service address is available',
    help: 'Ask for fewer, try again later, or contact the platform operator. A released address is quarantined before it is free again.',
  },
  PROVIDER_HOSTS_CONTROL_PLANES: {
    status: 409,
    title: 'The provider hosts managed control planes',
    help: 'Create a separate provider without an alias: quorate provider create NAME --tenant platform.',
  },
  PROVIDER_OFFERS_WORKERS: {
    status: 409,
    title: "The provider runs tenants' workers",
    help: 'Create a separate provider for control planes: quorate provider create NAME --tenant platform.',
  },
  PROVIDER_IN_USE: {
    status: 409,
    title: 'The provider is in use',
    help: 'Point its aliases elsewhere with quorate provider alias, move its control planes with quorate fleet move, and delete its offered classes.',
  },
  PROVIDER_LOST: {
    status: 409,
    title: 'The provider was declared lost',
    help: 'Choose another provider. If this one works again, run quorate provider withdraw-loss.',
  },
  FAILURE_DOMAIN_NOT_FOUND: {
    status: 404,
    title: 'The provider has no such failure domain',
    help: 'List its failure domains: quorate provider get NAME --tenant platform.',
  },
  CLOSED_DOMAINS_UNSUPPORTED: {
    status: 409,
    title: "The provider's agents cannot close a failure domain",
    help: 'Upgrade them, or revoke those that no longer run. The agents for Proxmox and KubeVirt can close one.',
  },
  DATA_DISK_UNSUPPORTED: {
    status: 409,
    title: 'The provider does not support data disks',
    help: "Upgrade its agents, or create the class without a data disk. The bridge to Omni's providers has none.",
  },
  PROVIDER_NOT_ISOLATED: {
    status: 409,
    title: 'The provider does not isolate clusters',
    help: "Connect an agent that isolates clusters, such as Proxmox's. If all tenants trust each other, accept the risk with --accept-shared-network.",
  },
  MACHINE_CLASS_IN_USE: {
    status: 409,
    title: 'The machine class is in use',
    help: 'Remove it from the templates that name it first.',
  },
  JOIN_TOKEN_NOT_FOUND: { status: 404, title: 'Join token not found', help: gone },
  AGENT_NOT_FOUND: { status: 404, title: 'Agent not found', help: gone },
  PROVIDER_NOT_FOUND: { status: 404, title: 'Provider not found', help: gone },
  PROVIDER_NAME_TAKEN: {
    status: 409,
    title: 'The provider name is already in use',
    help: 'Choose another name.',
  },
  PROVIDER_ALIAS_TAKEN: { status: 409, title: 'The alias is taken', help: 'Choose another alias.' },
  TENANT_PROVIDERS_DISABLED: {
    status: 409,
    title: 'Tenant providers are disabled',
    help: 'Use a managed control plane, or ask the operator about TENANT_PROVIDERS.',
  },
  PROVIDER_ALIAS_NOT_ALLOWED: {
    status: 422,
    title: 'Only platform providers can have an alias',
    help: 'Omit alias and hidden.',
  },
};
