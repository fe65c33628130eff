/** Finds values that parse but fail Talos's validation of the whole config. */
import { isMap, textOf, valueAt, type ConfigMap } from '../config-document';
import { invalid, isFilled, listAt, type Finding } from './finding';
import { checkNetworkValues } from './network-value-rules';
import { checkNodeValues } from './node-value-rules';
import type { TalosContract } from '../../versions/talos-contract';
import { talosHas } from '../../versions/talos-capabilities';

export function checkValues(document: ConfigMap, contract: TalosContract): Finding[] {
  const type = valueAt(document, 'machine.type');
  return [
    ...checkInlineManifests(document),
    ...checkRegistries(document),
    ...(talosHas('validatesHostDns', contract) ? checkHostDns(document) : []),
    ...checkLogging(document),
    ...checkInterfaces(document),
    ...checkKubeletConfig(document),
    ...checkNetworkValues(document),
    ...checkNodeValues(document),
    ...(type === 'controlplane' ? checkCni(document) : checkForWorkers(document)),
  ];
}

function checkInlineManifests(document: ConfigMap): Finding[] {
  const at = 'cluster.inlineManifests';
  const names = listAt(document, at).map(({ name }) => textOf(name ?? '').trim());
  return names.flatMap((name, i) => {
    if (name === '') {
      return [invalid(`${at}.${i}.name`, 'an inline manifest needs a name', 'Add a name.')];
    }
    return names.indexOf(name) === i
      ? []
      : [
          invalid(
            `${at}.${i}.name`,
            `duplicate inline manifest "${name}"`,
            'Rename one of them. Patches append to lists and do not replace entries.',
          ),
        ];
  });
}

function checkCni(document: ConfigMap): Finding[] {
  const at = 'cluster.network.cni';
  const cni = valueAt(document, at);
  if (!isMap(cni)) {
    return [];
  }
  const { urls } = cni;
  const name = typeof cni['name'] === 'string' ? cni['name'] : '';
  if (!['flannel', 'custom', 'none'].includes(name)) {
    return [invalid(`${at}.name`, 'is not a supported CNI', 'Use flannel, custom or none.')];
  }
  return name !== 'custom' && Array.isArray(urls) && urls.length > 0
    ? [invalid(`${at}.urls`, `must be empty when the CNI is ${name}`, 'Use custom, or remove the URLs.')]
    : [];
}

function checkRegistries(document: ConfigMap): Finding[] {
  return ['mirrors', 'config'].flatMap((part) => {
    const at = `machine.registries.${part}`;
    return Object.entries(mapAt(document, at))
      .filter(([, entry]) => entry === null)
      .map(([host]) => invalid(`${at}.${host}`, 'is empty', 'Set a value or remove it.'));
  });
}

function mapAt(document: ConfigMap, path: string): ConfigMap {
  const value = valueAt(document, path);
  return isMap(value) ? value : {};
}

function checkHostDns(document: ConfigMap): Finding[] {
  const at = 'machine.features.hostDNS';
  const forwards = valueAt(document, `${at}.forwardKubeDNSToHost`) === true;
  return forwards && valueAt(document, `${at}.enabled`) !== true
    ? [
        invalid(
          `${at}.forwardKubeDNSToHost`,
          'requires hostDNS.enabled',
          'Set forwardKubeDNSToHost: false as well.',
        ),
      ]
    : [];
}

function checkLogging(document: ConfigMap): Finding[] {
  const at = 'machine.logging.destinations';
  return listAt(document, at).flatMap(({ endpoint, format }, i) => [
    ...(typeof endpoint === 'string' && /^(?:tcp|udp):\/\/[^/]/.test(endpoint)
      ? []
      : [invalid(`${at}.${i}.endpoint`, 'must be a tcp:// or udp:// address', 'Use tcp://host:port/.')]),
    ...(format === 'json_lines'
      ? []
      : [invalid(`${at}.${i}.format`, 'is not a supported log format', 'Use json_lines.')]),
  ]);
}

function checkInterfaces(document: ConfigMap): Finding[] {
  const at = 'machine.network.interfaces';
  return listAt(document, at).flatMap((device, i) => {
    const named = isFilled(device['interface']);
    const selected = isFilled(device['deviceSelector']);
    if (device['ignore'] === true || named !== selected) {
      return [];
    }
    return [
      invalid(
        `${at}.${i}`,
        named ? 'has both interface and deviceSelector' : 'has neither interface nor deviceSelector',
        'Set one of them.',
      ),
    ];
  });
}

/** Kubelet fields that Talos sets and does not allow overriding. */
const KUBELET_FIELDS =
  'apiVersion authentication authorization cgroupRoot kind kubeletCgroups port protectKernelDefaults resolvConf ' +
  'rotateCertificates systemCgroups staticPodPath';

function checkKubeletConfig(document: ConfigMap): Finding[] {
  const at = 'machine.kubelet.extraConfig';
  const config = valueAt(document, at);
  return KUBELET_FIELDS.split(' ')
    .filter((key) => isMap(config) && Object.hasOwn(config, key))
    .map((key) => invalid(`${at}.${key}`, 'cannot be overridden', 'Remove it.'));
}

function checkForWorkers(document: ConfigMap): Finding[] {
  const access = 'machine.features.kubernetesTalosAPIAccess';
  const vips = listAt(document, 'machine.network.interfaces').flatMap(({ vip }, i) =>
    isFilled(vip) ? [`machine.network.interfaces.${i}.vip`] : [],
  );
  const forbidden = [...(valueAt(document, `${access}.enabled`) === true ? [access] : []), ...vips];
  return forbidden.map((path) => ({
    path,
    code: 'CONFIG_FIELD_FORBIDDEN',
    reason: 'is not allowed on a worker',
    remedy: 'Move it to the ControlPlane patches.',
  }));
}
