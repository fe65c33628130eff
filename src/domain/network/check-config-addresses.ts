/** Finds the addresses in a machine config that lie inside its own pod or Service subnets. */
import { isMap, type ConfigMap, type ConfigValue, readField } from '../machine-config/config-document';
import { subnetsIn } from '../machine-config/subnets';
import type { Finding } from '../machine-config/validate/finding';
import { itemsIn, textIn } from '../machine-config/validate/field-rule';
import { describeSubnet, subnetAround } from './subnet-overlap';

type Config = readonly ConfigMap[];

/** The subnets from which Talos chooses the address of the kubelet or of etcd. */
const CHOICES = [
  'machine.kubelet.nodeIP.validSubnets',
  'KubeNodeConfig.nodeIP.validSubnets',
  'cluster.etcd.advertisedSubnets',
  'cluster.etcd.listenSubnets',
];

/** Talos accepts such a config, and never starts the kubelet or etcd. */
export function refuseCoveredChoices(config: Config): Finding[] {
  const subnets = subnetsIn(config);
  const isWorker = readField(config, 'machine.type') === 'worker';
  const code = 'CONFIG_BREAKS_CLUSTER';
  const remedy = "Choose pod and Service subnets outside the machines' network.";
  const ofChoices = CHOICES.filter((path) => !isWorker || !path.startsWith('cluster.')).flatMap((path) => {
    const cidrs = itemsIn(readField(config, path)).map(textIn);
    const around = cidrs.filter((cidr) => !cidr.startsWith('!')).map((cidr) => subnetAround(cidr, subnets));
    const [first] = around;
    return first === undefined || around.includes(undefined)
      ? []
      : [{ path, code, reason: `lies inside ${describeSubnet(first)}, where Talos uses no address`, remedy }];
  });
  const ofLoopback = ['127.0.0.1', '::1']
    .flatMap((address) => subnetAround(address, subnets) ?? [])
    .map((subnet) => ({
      path: `cluster.network.${subnet.field}`,
      code,
      reason: `makes ${describeSubnet(subnet)} contain every machine's loopback address`,
      remedy,
    }));
  return [...ofChoices, ...ofLoopback];
}

/** The fields with addresses that a machine has, or needs before the pod network runs. */
const NEEDED = new RegExp(
  '^(machine\\.(network\\.(nameservers|interfaces.*\\.(addresses|cidr|gateway|vip))|time\\.servers|' +
    'registries\\.mirrors|env\\.https?_proxy)|ResolverConfig\\.nameservers|TimeSyncConfig|RegistryMirrorConfig|' +
    'Layer2VIPConfig\\.name|EnvironmentConfig\\.variables\\.https?_proxy|\\w+Config\\.(addresses|routes.*gateway))',
  'i',
);

function scalarsOf(value: ConfigValue, path: string): [path: string, text: string][] {
  if (!isMap(value) && !Array.isArray(value)) {
    return [[path, textIn(value)]];
  }
  return Object.entries<ConfigValue>(value as ConfigMap).flatMap(([key, inner]) =>
    scalarsOf(inner, path ? `${path}.${key}` : key),
  );
}

/** The address in a URL, or before a prefix length. */
const addressIn = (text: string): string =>
  text.includes('://') && URL.canParse(text)
    ? new URL(text).hostname.replace(/^\[|]$/g, '')
    : (text.split('/', 1)[0] ?? '');

export function warnOfCoveredAddresses(config: Config): Finding[] {
  const subnets = subnetsIn(config);
  return config
    .flatMap((document) => scalarsOf(document, textIn(document['kind'])))
    .filter(([path]) => NEEDED.test(path))
    .flatMap(([path, text]) => {
      const subnet = subnetAround(addressIn(text), subnets);
      return subnet === undefined
        ? []
        : {
            path,
            code: 'SUBNET_OVERLAP',
            reason: `lies inside ${describeSubnet(subnet)}, so a machine cannot rely on it`,
            remedy: 'Use an address outside the pod and Service subnets, or choose other subnets.',
          };
    });
}
