/** A flag that only the simulator sets can hide a problem that real machines have. Each one needs a reason here. */
import { checkConfig } from '../../src/simulator/config/validate-config';
import { STATIC_PODS, type StaticPod } from '../../src/simulator/config/node-config';
import { filterExtraArgs, toArguments } from '../../src/simulator/control-plane/extra-args';
import { renderComponent } from '../../src/simulator/control-plane/render-component';
import { talosFlags } from '../../src/simulator/control-plane/talos-flags';
import { newSecrets, renderConfig, temporaryDirectory } from '../support/simulated-cloud';

const SHARED_HOST = {
  'bind-address': 'a real machine has its own network; here nothing may listen beyond loopback',
  'secure-port': 'a real machine runs one of each component, on its default port',
};
const OWN_CERTIFICATE = {
  'tls-cert-file':
    'on Talos the component signs its own certificate; the simulator verifies its health checks',
  'tls-private-key-file': 'the key of that certificate',
};

/** The flags that Talos does not set, or sets to another value, with the reason that production lacks them. */
const ADDED: Readonly<Record<StaticPod, Readonly<Record<string, string>>>> = {
  'kube-apiserver': {
    ...SHARED_HOST,
    'advertise-address': "Talos advertises the pod's address; a simulated machine has none",
    'endpoint-reconciler-type': 'Kubernetes refuses a loopback address as an endpoint of its Service',
    'egress-selector-config-file':
      "real machines can dial nodes and pods; here that would reach the host's network",
    'etcd-servers': "Talos's etcd has the default port and TLS",
    'audit-log-maxsize': "a real machine has its own disk for Talos's 1 GB of audit logs",
    'audit-log-maxbackup': 'as for audit-log-maxsize',
  },
  'kube-controller-manager': {
    'secure-port': SHARED_HOST['secure-port'],
    ...OWN_CERTIFICATE,
    'flex-volume-plugin-dir':
      "a real one has its own filesystem; here it would create a folder in the host's /usr",
  },
  'kube-scheduler': { 'secure-port': SHARED_HOST['secure-port'], ...OWN_CERTIFICATE },
};

const nameOf = (argument: string): string => argument.slice(2, argument.indexOf('='));

describe.each([9, 13, 14])('with Talos 1.%i', (talosMinor) => {
  test.each(STATIC_PODS)('the simulator adds only the listed flags to those of %s', async (name) => {
    const text = renderConfig(await newSecrets(), 'cp-1', {
      talosVersion: `1.${talosMinor}.0`,
      contractVersion: '1.9.0',
      kubernetesVersion: '1.32.3',
    });
    const { config } = checkConfig(text, talosMinor);
    const ofTalos = toArguments(
      talosFlags(name, config, talosMinor, filterExtraArgs(config.cluster, name).allowed),
    );
    const { dir, remove } = temporaryDirectory();
    const placement = { dir, port: 1, upstreamUrl: 'http://127.0.0.1:2', talosMinor };
    const ofSimulator = await renderComponent(name, config, placement).finally(remove);
    const isMovedFile = (argument: string): boolean =>
      argument.includes(dir) && ofTalos.map(nameOf).includes(nameOf(argument));
    const added = ofSimulator.filter((argument) => !ofTalos.includes(argument) && !isMovedFile(argument));
    expect(added.map(nameOf).sort()).toEqual(Object.keys(ADDED[name]).sort());
  });
});
