/** The flags of kube-proxy that set the fields of its config file. */
import { isMap, textOf, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { textIn } from '../validate/field-rule';
import {
  ALONE,
  hasDeletion,
  isDeletion,
  NoEquivalent,
  ofKind,
  withoutKeys,
  type FieldEquivalents,
  type Surroundings,
  type Translate,
} from './equivalent';

const FLAGS = 'cluster.proxy.extraArgs';

/** A flag takes a list or a mapping as one value, separated by commas. */
function flagValue(value: ConfigValue): string {
  if (Array.isArray(value)) {
    return value.map(textOf).join();
  }
  return isMap(value)
    ? Object.entries(value)
        .map(([key, inner]) => `${key}=${textOf(inner)}`)
        .join()
    : textIn(value);
}

/** As in Talos's merge, a list or mapping adds to that of earlier documents. */
const flag =
  (name: string, path: string): Translate =>
  (value, { kind }, { earlier }) => {
    if (hasDeletion(value)) {
      return isDeletion(value)
        ? withoutKeys(FLAGS, [name])
        : new NoEquivalent('Remove the key from the patch that sets it.');
    }
    const values = [...ofKind(earlier, kind).map((one) => valueAt(one, `config.${path}`)), value];
    const added = values.slice(values.findLastIndex(isDeletion) + 1).map((one) => flagValue(one ?? ''));
    const isCollection = Array.isArray(value) || isMap(value);
    return { [`${FLAGS}.${name}`]: isCollection ? added.filter(Boolean).join() : flagValue(value) };
  };

function modeOf(document: ConfigMap, { earlier }: Surroundings): string {
  const modes = ['mode', 'config.mode'].flatMap((path) =>
    [...earlier, document].map((one) =>
      one['kind'] === document['kind'] ? valueAt(one, path) : valueAt(one, 'cluster.proxy.mode'),
    ),
  );
  return textIn(modes.findLast((mode) => textIn(mode) !== '')) || 'nftables';
}

const flagsBelow = (parent: string, names: Readonly<Record<string, string>>): Record<string, Translate> =>
  Object.fromEntries(
    Object.entries(names).map(([field, name]) => [field, flag(name, parent ? `${parent}.${field}` : field)]),
  );

/** The iptables and nftables sections share their flags, and kube-proxy reads the one that its mode selects. */
function ofMode(section: 'iptables' | 'nftables'): Record<string, Translate> {
  const flags = flagsBelow(section, {
    masqueradeAll: 'masquerade-all',
    masqueradeBit: 'iptables-masquerade-bit',
    syncPeriod: 'iptables-sync-period',
    minSyncPeriod: 'iptables-min-sync-period',
  });
  return Object.fromEntries(
    Object.entries(flags).map(([field, translate]): [string, Translate] => [
      field,
      (value, document, around) =>
        // A field that is judged by itself may be in a document of any mode.
        around === ALONE || (modeOf(document, around) === 'nftables') === (section === 'nftables')
          ? translate(value, document, around)
          : {},
    ]),
  );
}

export const PROXY_CONFIG: FieldEquivalents = {
  apiVersion: () => ({}),
  kind: () => ({}),
  mode: 'cluster.proxy.mode',
  ...flagsBelow('', {
    bindAddress: 'bind-address',
    bindAddressHardFail: 'bind-address-hard-fail',
    clusterCIDR: 'cluster-cidr',
    configSyncPeriod: 'config-sync-period',
    detectLocalMode: 'detect-local-mode',
    enableProfiling: 'profiling',
    featureGates: 'feature-gates',
    healthzBindAddress: 'healthz-bind-address',
    metricsBindAddress: 'metrics-bind-address',
    nodePortAddresses: 'nodeport-addresses',
    oomScoreAdj: 'oom-score-adj',
    showHiddenMetricsForVersion: 'show-hidden-metrics-for-version',
  }),
  clientConnection: flagsBelow('clientConnection', {
    burst: 'kube-api-burst',
    contentType: 'kube-api-content-type',
    qps: 'kube-api-qps',
  }),
  conntrack: flagsBelow('conntrack', {
    maxPerCore: 'conntrack-max-per-core',
    min: 'conntrack-min',
    tcpBeLiberal: 'conntrack-tcp-be-liberal',
    tcpCloseWaitTimeout: 'conntrack-tcp-timeout-close-wait',
    tcpEstablishedTimeout: 'conntrack-tcp-timeout-established',
    udpStreamTimeout: 'conntrack-udp-timeout-stream',
    udpTimeout: 'conntrack-udp-timeout',
  }),
  detectLocal: flagsBelow('detectLocal', {
    bridgeInterface: 'pod-bridge-interface',
    interfaceNamePrefix: 'pod-interface-name-prefix',
  }),
  iptables: {
    ...ofMode('iptables'),
    ...flagsBelow('iptables', { localhostNodePorts: 'iptables-localhost-nodeports' }),
  },
  ipvs: flagsBelow('ipvs', {
    excludeCIDRs: 'ipvs-exclude-cidrs',
    minSyncPeriod: 'ipvs-min-sync-period',
    scheduler: 'ipvs-scheduler',
    strictARP: 'ipvs-strict-arp',
    syncPeriod: 'ipvs-sync-period',
    tcpFinTimeout: 'ipvs-tcpfin-timeout',
    tcpTimeout: 'ipvs-tcp-timeout',
    udpTimeout: 'ipvs-udp-timeout',
  }),
  logging: flagsBelow('logging', { format: 'logging-format', verbosity: 'v' }),
  nftables: ofMode('nftables'),
};
