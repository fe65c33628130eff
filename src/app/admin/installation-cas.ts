/** The CAs of the installation's own listeners, by their names in admin commands. */
import { accessAuthority } from '../../infrastructure/pki/stored-access-ca';
import { providerAuthority } from '../../infrastructure/pki/stored-provider-ca';
import { talosProxyAuthority } from '../../infrastructure/pki/stored-talos-proxy-ca';

export const INSTALLATION_CAS = {
  provider: {
    name: 'The provider CA',
    authority: providerAuthority,
    next: 'Then give each agent the new CA and a join token. Autoscalers get new certificates by themselves.',
  },
  'talos-proxy': {
    name: "The Talos proxy's CA",
    authority: talosProxyAuthority,
    next: 'Then users need new talosconfigs, and support sessions new kubeconfigs.',
  },
  access: {
    name: 'The access CA',
    authority: accessAuthority,
    next: 'Then users need new kubeconfigs, also those with the credential plugin, and GitOps tools need the new CA.',
  },
} as const;
