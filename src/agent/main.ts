/** `quorate-agent`: the agent for the bundled providers. */
import { RELEASE } from '../platform/release';
import { LibvirtProvider } from './providers/libvirt/libvirt-provider';
import { TalosImages } from './providers/libvirt/talos-images';
import { VirshCommand } from './providers/libvirt/virsh';
import { MachineTemplate } from './providers/omni/machine-template';
import { OmniBridge } from './providers/omni/omni-bridge';
import { findSubnetOverlap } from './providers/proxmox/default-subnets';
import { ProxmoxProvider } from './providers/proxmox/proxmox-provider';
import { SimulatedProvider } from './providers/simulated/simulated-provider';
import { checkFactoryPort, readMainOptions, type MainOptions } from './read-main-options';
import type { AgentLog } from './sdk/agent-log';
import type { BaseProvider } from './sdk/infra-provider';
import { reportStartFailure, startAgent } from './sdk/run-agent';

/** Inventories are frequent, because listing one host is cheap and users wait for new machines. */
const INVENTORY_MS = 10_000;
/** A Proxmox inventory reads the config and the firewall of every machine. */
const PROXMOX_INVENTORY_MS = 30_000;
const FIRST_INVENTORY_MS = 30_000;
const EXPERIMENTAL: readonly MainOptions['provider']['kind'][] = ['kubevirt', 'libvirt', 'omni'];

const USAGE = `Usage: quorate-agent

Runs a provider agent. It is configured by environment variables:

  AGENT_PROVIDER    simulated (default) or proxmox; experimental: kubevirt, libvirt or omni
  AGENT_ENDPOINT    host:port of the server's provider API
  AGENT_CA_FILE     the server's CA, or AGENT_CA_URL=https://SERVER/api/v1/provider-ca
  AGENT_JOIN_TOKEN  from: quorate provider token NAME
  AGENT_NAME        unique within the provider
  AGENT_SITE        separates its machines from those of other agents
  AGENT_STATE_DIR   holds its certificate and key
  OUTBOUND_PROXY    optional proxy for the Image Factory

For each provider's settings, see proxmox.md, kubevirt.md, libvirt.md and omni-providers.md in docs/how-to.
`;

async function main(): Promise<void> {
  if (process.argv.includes('--help') || process.argv.includes('-h')) {
    process.stdout.write(USAGE);
    return;
  }
  const options = readMainOptions(process.env);
  await startAgent(options, {
    kind: options.provider.kind,
    softwareVersion: RELEASE,
    inventoryMs: options.provider.kind === 'proxmox' ? PROXMOX_INVENTORY_MS : INVENTORY_MS,
    createProvider: (_, log) => providerOf(options, log),
  });
}

async function providerOf(
  { provider, site, link, proxy }: MainOptions,
  log: AgentLog,
): Promise<BaseProvider> {
  if (EXPERIMENTAL.includes(provider.kind)) {
    log.warn(
      `the ${provider.kind} provider is experimental: it has not run on real infrastructure; see docs/tested.md`,
    );
  }
  const blocked = checkFactoryPort(provider);
  if (blocked !== undefined) {
    log.warn(blocked);
  }
  switch (provider.kind) {
    case 'simulated':
      return new SimulatedProvider({ ...provider, site, link });
    case 'kubevirt': {
      // Import on demand, because the Kubernetes client is slow to load and only this provider needs it.
      const { KubeVirtProvider } = await import('./providers/kubevirt/kubevirt-provider.js');
      return new KubeVirtProvider({ ...provider, site, link });
    }
    case 'proxmox': {
      const overlap = findSubnetOverlap(provider);
      if (overlap !== undefined) {
        log.warn(overlap.message);
      }
      const proxmox = new ProxmoxProvider({ ...provider, site });
      // The first heartbeat then says whether clusters are isolated, or carries the failure as the agent's problem.
      await proxmox.list(AbortSignal.timeout(FIRST_INVENTORY_MS)).catch(() => undefined);
      return proxmox;
    }
    case 'omni': {
      const template = MachineTemplate.read(provider.templateFile);
      return new OmniBridge({ ...provider, template, proxy, env: process.env, log });
    }
    case 'libvirt': {
      const { uri, network, directory, imageFactory, memoryReserve } = provider;
      const images = new TalosImages(imageFactory, directory, site, proxy);
      const virsh = new VirshCommand(uri, process.env['PATH']);
      return new LibvirtProvider({ virsh, images, site, network, directory, link, memoryReserve });
    }
  }
}

main().catch(reportStartFailure);
