import { DomainError } from '../../shared/errors';
import { parseConfigDocuments, printConfigDocuments } from '../config-document';
import { applyPatch } from './apply-patch';

const merge = (base: string, ...patches: string[]): unknown =>
  parseConfigDocuments(printConfigDocuments(patches.reduce(applyPatch, parseConfigDocuments(base))));
const documents = (yaml: string): unknown => parseConfigDocuments(yaml);

function messageOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    return error instanceof DomainError ? `${error.code}: ${error.message}` : String(error);
  }
  return 'accepted';
}

describe('applyPatch', () => {
  it.each([
    [
      'a scalar in the patch replaces the old value',
      'machine: {type: worker}',
      'machine: {type: controlplane}',
      'machine: {type: controlplane}',
    ],
    ['an empty string unsets nothing', 'machine: {token: a}', 'machine: {token: ""}', 'machine: {token: a}'],
    [
      'zero unsets nothing',
      'machine: {network: {kubespan: {mtu: 1420}}}',
      'machine: {network: {kubespan: {mtu: 0}}}',
      'machine: {network: {kubespan: {mtu: 1420}}}',
    ],
    [
      'false overrides true',
      'machine: {install: {wipe: true}}',
      'machine: {install: {wipe: false}}',
      'machine: {install: {wipe: false}}',
    ],
    [
      '0 overrides a string field but not a number field',
      'machine: {sysctls: {a: 1}, env: {A: 1}, kubelet: {extraConfig: {maxPods: 5}}, network: {interfaces: [{interface: eth0, mtu: 9000}]}}',
      'machine: {sysctls: {a: 0}, env: {A: 0.0}, kubelet: {extraConfig: {maxPods: 0}}, network: {interfaces: [{interface: eth0, mtu: 0}]}}',
      'machine: {sysctls: {a: 0}, env: {A: 0.0}, kubelet: {extraConfig: {maxPods: 5}}, network: {interfaces: [{interface: eth0, mtu: 9000}]}}',
    ],
    [
      'selectors are equal whatever the order of their fields',
      'machine: {network: {interfaces: [{deviceSelector: {driver: virtio, busPath: "00:*"}, mtu: 9000}]}}',
      'machine: {network: {interfaces: [{deviceSelector: {busPath: "00:*", driver: virtio}, dhcp: true}]}}',
      'machine: {network: {interfaces: [{deviceSelector: {busPath: "00:*", driver: virtio}, mtu: 9000, dhcp: true}]}}',
    ],
    [
      'null changes nothing',
      'machine: {kubelet: {image: a}}',
      'machine: {kubelet: null}',
      'machine: {kubelet: {image: a}}',
    ],
    [
      'mappings merge deep',
      'machine: {sysctls: {a: "1"}}',
      'machine: {sysctls: {b: "2"}}',
      'machine: {sysctls: {a: "1", b: "2"}}',
    ],
    [
      'lists are appended without deduplication',
      'machine: {certSANs: [a, b]}',
      'machine: {certSANs: [b]}',
      'machine: {certSANs: [a, b, b]}',
    ],
    [
      'pod subnets are replaced',
      'cluster: {network: {podSubnets: [10.0.0.0/8]}}',
      'cluster: {network: {podSubnets: [10.1.0.0/16]}}',
      'cluster: {network: {podSubnets: [10.1.0.0/16]}}',
    ],
    [
      'the audit policy is replaced',
      'cluster: {apiServer: {auditPolicy: {kind: Policy, rules: [{level: Metadata}]}}}',
      'cluster: {apiServer: {auditPolicy: {rules: []}}}',
      'cluster: {apiServer: {auditPolicy: {rules: []}}}',
    ],
    [
      'admission control merges by name, its configuration deep',
      'cluster: {apiServer: {admissionControl: [{name: PodSecurity, configuration: {defaults: {enforce: baseline}, exemptions: {namespaces: [kube-system]}}}]}}',
      'cluster: {apiServer: {admissionControl: [{name: PodSecurity, configuration: {defaults: {enforce: privileged}, exemptions: {namespaces: [a]}}}, {name: Other}]}}',
      'cluster: {apiServer: {admissionControl: [{name: PodSecurity, configuration: {defaults: {enforce: privileged}, exemptions: {namespaces: [kube-system, a]}}}, {name: Other}]}}',
    ],
    [
      'interfaces merge by name',
      'machine: {network: {interfaces: [{interface: eth0, mtu: 1500}]}}',
      'machine: {network: {interfaces: [{interface: eth0, dhcp: true}, {interface: eth1}]}}',
      'machine: {network: {interfaces: [{interface: eth0, mtu: 1500, dhcp: true}, {interface: eth1}]}}',
    ],
    [
      'interfaces merge by equal selector',
      'machine: {network: {interfaces: [{deviceSelector: {driver: virtio}, mtu: 9000}]}}',
      'machine: {network: {interfaces: [{deviceSelector: {driver: virtio}, dhcp: true}]}}',
      'machine: {network: {interfaces: [{deviceSelector: {driver: virtio}, mtu: 9000, dhcp: true}]}}',
    ],
    [
      'vlans merge by id',
      'machine: {network: {interfaces: [{interface: eth0, vlans: [{vlanId: 5, mtu: 1}]}]}}',
      'machine: {network: {interfaces: [{interface: eth0, vlans: [{vlanId: 5, dhcp: true}, {vlanId: 6}]}]}}',
      'machine: {network: {interfaces: [{interface: eth0, vlans: [{vlanId: 5, mtu: 1, dhcp: true}, {vlanId: 6}]}]}}',
    ],
    [
      'extraArgs replace by key',
      'cluster: {etcd: {extraArgs: {a: "1", b: "2"}}}',
      'cluster: {etcd: {extraArgs: {b: ""}}}',
      'cluster: {etcd: {extraArgs: {a: "1", b: ""}}}',
    ],
    [
      'an unmatched document is appended',
      'machine: {}',
      'apiVersion: v1alpha1\nkind: OOMConfig',
      'machine: {}\n---\napiVersion: v1alpha1\nkind: OOMConfig',
    ],
    [
      'documents match by kind and name',
      'apiVersion: v1alpha1\nkind: LinkConfig\nname: a\nmtu: 1',
      'apiVersion: v1alpha1\nkind: LinkConfig\nname: a\nup: true\n---\napiVersion: v1alpha1\nkind: LinkConfig\nname: b',
      'apiVersion: v1alpha1\nkind: LinkConfig\nname: a\nmtu: 1\nup: true\n---\napiVersion: v1alpha1\nkind: LinkConfig\nname: b',
    ],
    [
      'network rules are replaced',
      'apiVersion: v1alpha1\nkind: NetworkRuleConfig\nname: a\ningress: [{subnet: 10.0.0.0/8}]',
      'apiVersion: v1alpha1\nkind: NetworkRuleConfig\nname: a\ningress: [{subnet: 11.0.0.0/8}]',
      'apiVersion: v1alpha1\nkind: NetworkRuleConfig\nname: a\ningress: [{subnet: 11.0.0.0/8}]',
    ],
    [
      'search domains are replaced',
      'apiVersion: v1alpha1\nkind: ResolverConfig\nsearchDomains: {domains: [a.test]}',
      'apiVersion: v1alpha1\nkind: ResolverConfig\nsearchDomains: {domains: [b.test]}',
      'apiVersion: v1alpha1\nkind: ResolverConfig\nsearchDomains: {domains: [b.test]}',
    ],
    [
      'an interface with another name is appended even if its selector matches',
      'machine: {network: {interfaces: [{deviceSelector: {driver: virtio}, mtu: 9000}]}}',
      'machine: {network: {interfaces: [{interface: eth0, deviceSelector: {driver: virtio}}]}}',
      'machine: {network: {interfaces: [{deviceSelector: {driver: virtio}, mtu: 9000}, {interface: eth0, deviceSelector: {driver: virtio}}]}}',
    ],
    [
      'rules of image verification are replaced one by one',
      'apiVersion: v1alpha1\nkind: ImageVerificationConfig\nrules: [{image: a, skip: true}, {image: b}]',
      'apiVersion: v1alpha1\nkind: ImageVerificationConfig\nrules: [{image: a, deny: true}, {image: c}]',
      'apiVersion: v1alpha1\nkind: ImageVerificationConfig\nrules: [{image: a, deny: true}, {image: b}, {image: c}]',
    ],
    [
      'KubeNetworkConfig subnets and KubeAuditPolicyConfig policies are replaced',
      'apiVersion: v1alpha1\nkind: KubeNetworkConfig\npodSubnets: [10.0.0.0/8]\n---\napiVersion: v1alpha1\nkind: KubeAuditPolicyConfig\nconfiguration: {rules: [a], b: c}',
      'apiVersion: v1alpha1\nkind: KubeNetworkConfig\npodSubnets: [11.0.0.0/8]\n---\napiVersion: v1alpha1\nkind: KubeAuditPolicyConfig\nconfiguration: {rules: []}',
      'apiVersion: v1alpha1\nkind: KubeNetworkConfig\npodSubnets: [11.0.0.0/8]\n---\napiVersion: v1alpha1\nkind: KubeAuditPolicyConfig\nconfiguration: {rules: []}',
    ],
    [
      'a key is deleted',
      'machine: {sysctls: {a: "1"}, files: [{path: /a}]}',
      'machine: {sysctls: {$patch: delete}}',
      'machine: {files: [{path: /a}]}',
    ],
    [
      'deleting a known field that is unset changes nothing',
      'machine: {sysctls: {a: "1"}}',
      'machine: {env: {$patch: delete}}',
      'machine: {sysctls: {a: "1"}}',
    ],
    [
      'a list element is deleted by its first key',
      'machine: {files: [{path: /a}, {path: /b}]}',
      'machine: {files: [{path: /b, $patch: delete}]}',
      'machine: {files: [{path: /a}]}',
    ],
    [
      'deletes come before the merge of their document',
      'machine: {sysctls: {a: "1"}}',
      'machine: {sysctls: {a: {$patch: delete}, b: "2"}}',
      'machine: {sysctls: {b: "2"}}',
    ],
    [
      'a document is deleted',
      'machine: {}\n---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: x',
      'apiVersion: v1alpha1\nkind: HostnameConfig\n$patch: delete',
      'machine: {}',
    ],
    [
      'a deleted document can be given again',
      'apiVersion: v1alpha1\nkind: A\nx: 1',
      'apiVersion: v1alpha1\nkind: A\n$patch: delete\n---\napiVersion: v1alpha1\nkind: A\ny: 2',
      'apiVersion: v1alpha1\nkind: A\ny: 2',
    ],
    [
      'a deletion in a document that is not there is skipped',
      'machine: {}',
      'apiVersion: v1alpha1\nkind: KubeNodeConfig\ntaints: {a: {$patch: delete}}',
      'machine: {}',
    ],
    [
      'aliases and merge keys are expanded',
      'machine: {}',
      'machine: {nodeLabels: &a {x: "1"}, nodeAnnotations: *a, sysctls: {<<: *a, y: "2"}}',
      'machine: {nodeLabels: {x: "1"}, nodeAnnotations: {x: "1"}, sysctls: {x: "1", y: "2"}}',
    ],
    [
      'the spelling of numbers is kept',
      'machine: {}',
      'machine: {files: [{permissions: 0o644}], nodeLabels: {v: 1.10}}',
      'machine: {files: [{permissions: 0o644}], nodeLabels: {v: 1.10}}',
    ],
    [
      'null documents are skipped',
      'machine: {}',
      '---\n---\n# nothing\n---\nmachine: {type: worker}',
      'machine: {type: worker}',
    ],
    [
      '__proto__ is an ordinary key',
      'machine: {}',
      'machine: {sysctls: {__proto__: {a: "1"}}}',
      'machine: {sysctls: {__proto__: {a: "1"}}}',
    ],
  ])('%s', (_, base, patch, expected) => {
    expect(merge(base, patch)).toEqual(documents(expected));
  });

  it.each([
    [
      'a mapping over a scalar',
      'machine: {type: worker}',
      'machine: {type: {a: 1}}',
      'PATCH_TYPE_MISMATCH: machine.type: a mapping cannot be merged into a scalar',
    ],
    [
      'a deletion of what is absent',
      'machine: {}',
      'machine: {sysctls: {a: {$patch: delete}}}',
      "PATCH_DELETE_REFUSED: patch delete: path 'machine.sysctls.a' in document 'v1alpha1': lookup failed",
    ],
    [
      'a deletion in what is absent',
      'machine: {}',
      'machine: {network: {hostname: {$patch: delete}}}',
      "PATCH_DELETE_REFUSED: patch delete: path 'machine.network.hostname' in document 'v1alpha1': lookup failed",
    ],
    [
      'a deletion of an absent element',
      'machine: {files: [{path: /a}]}',
      'machine: {files: [{path: /b, $patch: delete}]}',
      "PATCH_DELETE_REFUSED: patch delete: path 'machine.files' where path is /b in document 'v1alpha1': lookup failed",
    ],
    [
      'a deletion of the whole legacy document',
      'machine: {}',
      '$patch: delete',
      "PATCH_DELETE_REFUSED: can't delete the root of the legacy document",
    ],
    [
      'a deletion inside a list element',
      'machine: {files: [{path: /a}]}',
      'machine: {files: [{path: /a, op: {$patch: delete}}]}',
      "PATCH_DELETE_REFUSED: cannot delete an inner key in a list element at 'machine.files'",
    ],
    ['text that is no document', 'machine: {}', 'hello', 'CONFIG_NOT_YAML: each document must be a mapping'],
  ])('refuses %s', (_, base, patch, expected) => {
    expect(messageOf(() => merge(base, patch))).toBe(expected);
  });
});
