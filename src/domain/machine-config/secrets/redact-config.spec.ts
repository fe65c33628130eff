import { fixtureInput, fixtureSecrets } from '../../../../test/support/machine-config-fixtures';
import { redactConfig } from './redact-config';
import { renderMachineConfig } from '../render/render-machine-config';

const kind = (name: string, rest: string): string => `apiVersion: v1alpha1\nkind: ${name}\n${rest}`;

test.each([
  ['a token', 'machine: {token: hush}'],
  ['the secret of the cluster', 'cluster: {secret: hush, secretboxEncryptionSecret: hush}'],
  ['the key of a CA', 'cluster: {etcd: {ca: {crt: seen, key: hush}}}'],
  ['the key of service accounts', 'cluster: {serviceAccount: {key: hush}}'],
  ['a registry password', 'machine: {registries: {config: {a: {auth: {username: seen, password: hush}}}}}'],
  ['a registry token', 'machine: {registries: {config: {a: {auth: {auth: hush, identityToken: hush}}}}}'],
  ['a client key', 'machine: {registries: {config: {a: {tls: {clientIdentity: {key: hush}}}}}}'],
  ['a WireGuard key', 'machine: {network: {interfaces: [{wireguard: {privateKey: hush}}]}}'],
  ['an environment', 'machine: {env: {DB_PASSWORD: hush, AWS_ACCESS_KEY: hush, LEVEL: seen}}'],
  ['a proxy with a password', 'machine: {env: {https_proxy: "http://user:hush@proxy:1"}}'],
  ['a disk passphrase', 'machine: {systemDiskEncryption: {state: {keys: [{static: {passphrase: hush}}]}}}'],
  ['a VIP token', 'machine: {network: {interfaces: [{vip: {hcloud: {apiToken: hush}}}]}}'],
  ['a flag', 'cluster: {apiServer: {extraArgs: {oidc-client-secret: hush, feature-gates: seen}}}'],
  ['a list of secrets', 'a: {tokens: [hush, hush]}'],
  ['a quoted value', 'machine: {token: "hush"}'],
  ['a literal block', 'machine:\n  token: |\n    hush\n    hush\n  type: seen\n'],
  ['a folded block', 'machine:\n  token: >-\n    hush\n  type: seen\n'],
  [
    'a private key anywhere',
    'a:\n  b: |\n    -----BEGIN EC PRIVATE KEY-----\n    hush\n    -----END EC PRIVATE KEY-----\n',
  ],
  ['a key in base64', `a: {b: ${btoa('-----BEGIN ED25519 PRIVATE KEY-----\nhush\n')}}`],
  ['an anchor', 'machine: {nodeLabels: {a: &a hush, b: seen}, token: *a}'],
  ['what a merge brings', 'a: &a {token: hush}\nb: {<<: *a, c: seen}'],
  ['a comment', 'machine:\n  # token: hush\n  type: seen\n'],
  [
    'a manifest inside',
    'cluster:\n  inlineManifests:\n    - name: seen\n      contents: |\n        kind: Secret\n        data: {a: hush}\n',
  ],
  [
    'a file inside',
    'machine:\n  files:\n    - path: seen\n      content: |\n        [a]\n        password=hush\n',
  ],
  ['a Secret', 'kind: Secret\nmetadata: {name: seen}\nstringData: {a: hush, b: hush}\ndata: {c: hush}'],
  [
    'an environment in a manifest',
    'spec: {containers: [{env: [{name: API_TOKEN, value: hush}, {name: A, value: seen}]}]}',
  ],
  ['arguments in a manifest', 'spec: {containers: [{args: [--level=seen, --auth-token=hush]}]}'],
  ['a flag and its value', 'args: [--level, seen, --password, hush]'],
  [
    'a JSON patch',
    '[{op: add, path: /machine/token, value: hush}, {op: add, path: /machine/type, value: seen}]',
  ],
  ['a JSON patch of a mapping', '[{op: replace, path: /cluster/ca, value: {crt: seen, key: hush}}]'],
  ['RegistryAuthConfig', kind('RegistryAuthConfig', 'name: seen\nusername: seen\npassword: hush')],
  [
    'WireguardConfig',
    kind('WireguardConfig', 'privateKey: hush\npeers: [{publicKey: seen, presharedKey: hush}]'),
  ],
  ['SideroLinkConfig', kind('SideroLinkConfig', 'apiUrl: https://a/?jointoken=hush\nuniqueToken: hush')],
  [
    'ExtensionServiceConfig',
    kind('ExtensionServiceConfig', 'name: seen\nenvironment: [TS_AUTHKEY=hush, A=seen]'),
  ],
  ['EnvironmentConfig', kind('EnvironmentConfig', 'variables: {GITHUB_TOKEN: hush, A: seen}')],
  ['DiscoveryIdentityConfig', kind('DiscoveryIdentityConfig', 'clusterID: seen\nclusterSecret: hush')],
  ['KubeAPIServerCAConfig', kind('KubeAPIServerCAConfig', 'issuingCA: {cert: seen, key: hush}')],
  [
    'KubeServiceAccountConfig',
    kind('KubeServiceAccountConfig', 'issuer: {privateKey: hush, issuerURL: seen}'),
  ],
  [
    'KubeEtcdEncryptionConfig',
    kind(
      'KubeEtcdEncryptionConfig',
      'config: {resources: [{providers: [{secretbox: {keys: [{name: seen, secret: hush}]}}]}]}',
    ),
  ],
  ['the third document', `a: seen\n---\nb: seen\n---\nmachine: {token: hush}\n`],
])('%s is redacted', (_, text) => {
  const redacted = redactConfig(text);
  expect(redacted).toContain('**REDACTED**');
  expect(redacted).not.toContain('hush');
  expect(redacted.split('seen').length).toBe(text.split('seen').length);
  // Redacting again changes nothing, and the result is still valid YAML.
  expect(redactConfig(redacted)).toBe(redacted);
});

test.each([
  ['TOML', 'password = "hush"'],
  [
    'TOML after a version',
    'version = 2\n[plugins."io.containerd.cri".auth]\n  username = "a"\n  password = "hush"',
  ],
  ['a TOML inline table', 'login = { user = "a", identitytoken = "hush" }'],
  ['a quoted TOML key', 'version = 2\n"auth" = \'hush\''],
  ['a TOML string of several lines', 'version = 2\nsecret = """\nhush\n"""'],
  ['a TOML list', 'version = 2\ntokens = [\n  "hush",\n]'],
  ['INI', 'ListenPort = 1\nPrivateKey\t=\thush'],
  ['properties', 'level=1\nnode.session.auth.secret_key = hush'],
  ['a shell script', 'set -e\nexport AWS_ACCESS_KEY=hush'],
  ['a command', 'set -e\nlogin --password hush host'],
  ['JSON on one line', '{"auths":{"r":{"auth":"hush"}}}'],
  ['JSON in other text', 'config = {"apiKey": "hush"}'],
  ['XML', '<server><password>hush</password></server>'],
  ['names and values', 'user a\npassword hush'],
  ['netrc', 'machine host login a password hush'],
])('a secret in an embedded file is redacted: %s', (_, content) => {
  for (const text of [content, `${content}\n`]) {
    const redacted = redactConfig(kind('EtcFileConfig', `name: seen\ncontents: ${JSON.stringify(text)}`));
    expect(redacted).toContain('name: seen\ncontents: "**REDACTED**"');
    expect(redacted).not.toContain('hush');
  }
});

test.each([
  "content: \"version = 2\\nuse_token = true\\npassword = ''\\ntoken_file = '/a'\\n\"",
  'description: The password of the user, if token == other.',
  'args: [--token, --verbose, --level, debug]',
  'machine: {type: worker, nodeLabels: {a: b}, features: {kubePrism: {port: 7445}}} # a remark\n',
  'spec:\n  tolerations:\n    - key: node-role.kubernetes.io/control-plane\n  automountServiceAccountToken: true\n',
  'volumes: [{secret: {secretName: a}}, {name: token-volume}]\n',
  'machine: {token: ""}\n',
  'cluster: {inlineManifests: [{name: a, contents: "kind: Namespace\\nmetadata: {name: a}\\n"}]}\n',
  kind('KmsgLogConfig', 'name: a\nurl: tcp://host:5044/\n'),
  '',
])('%s is not redacted', (text) => {
  expect(redactConfig(text)).toBe(text);
});

test('aliases of aliases are followed once', () => {
  const levels = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &l${i + 1} [*l${i}, *l${i}, *l${i}]`);
  const redacted = redactConfig(`a0: &l0 [hush]\n${levels.join('\n')}\ntokens: *l30\n`);
  expect(redacted).toContain('a0: &l0 ["**REDACTED**"]');
});

test('text that is not YAML is redacted entirely', () => {
  expect(redactConfig('a: [hush')).not.toContain('hush');
  expect(redactConfig(`${'['.repeat(100_000)}hush`)).not.toContain('hush');
});

test.each(['1.8.4', '1.11.6', '1.12.11', '1.14.0'])(
  'no secret of a cluster is left in a config of Talos %s',
  (talosVersion) => {
    const text = renderMachineConfig(fixtureInput({ talosVersion }));
    const redacted = redactConfig(text);
    const { cluster, certs, ...tokens } = fixtureSecrets;
    const keys = Object.values(certs).map((pair) => btoa(typeof pair === 'string' ? pair : pair.key));
    for (const secret of [cluster.secret, ...Object.values(tokens), ...keys]) {
      expect(text).toContain(secret);
      expect(redacted).not.toContain(secret);
    }
    expect(redacted).toContain(btoa(certs.os.crt));
  },
);
