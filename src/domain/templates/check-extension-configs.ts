/** Warns of an extension whose service waits for a document that the config lacks. Talos then finishes no boot. */
import type { ConfigMap } from '../machine-config/config-document';
import type { Finding } from '../machine-config/validate/finding';

/**
 * The official extensions whose service depends on `configuration`. Each service has its extension's name. Source: the
 * service definitions of siderolabs/extensions, up to Talos 1.14.
 */
const NEED_CONFIG: ReadonlySet<string> = new Set(
  'bird2 cloudflared lldpd nebula netbird newt nut-client tailscale zerotier'.split(' '),
);

export function checkExtensionConfigs(
  config: readonly ConfigMap[],
  extensions: readonly string[] = [],
): Finding[] {
  const isConfigured = (service: string): boolean =>
    config.some(({ kind, name }) => kind === 'ExtensionServiceConfig' && name === service);
  return extensions.flatMap((extension) => {
    const service = extension.replace(/^siderolabs\//, '');
    return NEED_CONFIG.has(service) && !isConfigured(service)
      ? {
          path: 'systemExtensions',
          code: 'EXTENSION_CONFIG_MISSING',
          reason: `has ${extension}, whose service waits for its config, so the machines never finish booting`,
          remedy: `Add a patch with an ExtensionServiceConfig named ${service}, or remove the extension.`,
        }
      : [];
  });
}
