/** The services of official extensions that wait for something. Talos finishes no boot until all have started. */
import type { Machine } from '../machine-environment';

/** Each of these extensions has a service of its own name. */
const NEED_CONFIG = 'bird2 cloudflared lldpd nebula netbird newt nut-client tailscale zerotier'.split(' ');

/** Simulated machines have every other device that an extension needs. */
const MISSING_DEVICES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'hyperv-guest-agent': { 'hyperv-kvp': '/dev/vmbus/hv_kvp', 'hyperv-vss': '/dev/vmbus/hv_vss' },
};

export interface ExtensionService {
  readonly id: string;
  /** Absent once it runs. */
  readonly waitsFor?: string;
}

export function extensionServices({ world, schematicId, config }: Machine): ExtensionService[] {
  const isConfigured = (service: string): boolean =>
    config?.documents.some(({ kind, name }) => kind === 'ExtensionServiceConfig' && name === service) ===
    true;
  return (world.imageFactory.extensionsOf(schematicId) ?? []).flatMap((extension): ExtensionService[] => {
    const name = extension.slice(extension.lastIndexOf('/') + 1);
    if (NEED_CONFIG.includes(name)) {
      return [{ id: `ext-${name}`, ...(!isConfigured(name) && { waitsFor: 'extension service config' }) }];
    }
    return Object.entries(MISSING_DEVICES[name] ?? {}).map(([service, path]) => ({
      id: `ext-${service}`,
      waitsFor: `file "${path}" to exist`,
    }));
  });
}
