/**
 * Translates KubeAuthenticationConfig to the API server's `oidc-*` flags, which describe one issuer. Anonymous access stays
 * off, as v1alpha1 has it. Source: `ToAuthenticationConfig` in Kubernetes's pkg/kubeapiserver/options.
 */
import { isMap, type ConfigMap, type ConfigValue } from '../config-document';
import { isGiven, itemsIn, mapIn, textIn } from '../validate/field-rule';
import {
  DELETE,
  NoEquivalent,
  ofKind,
  withoutKeys,
  type Effect,
  type Settings,
  type Surroundings,
} from './equivalent';

const FLAGS = 'cluster.apiServer.extraArgs';
const VOLUMES = 'cluster.apiServer.extraVolumes';
const FILES = 'machine.files';
const CA_FOLDER = '/var/lib/oidc-issuer';
const CA_FILE = `${CA_FOLDER}/ca.crt`;

const OIDC_FLAGS = (
  'issuer-url client-id username-claim username-prefix groups-claim groups-prefix required-claim ' +
  'signing-algs ca-file'
)
  .split(' ')
  .map((name) => `oidc-${name}`);

/** The document accepts all of these, and the flags by default only the first. */
const ALGORITHMS = 'RS256,RS384,RS512,ES256,ES384,ES512,PS256,PS384,PS512';
/** The paths of Talos's default `anonymous` block. */
const HEALTH_PATHS = ['/livez', '/readyz', '/healthz'];

/** The fields that the flags can express, by their parent. `*` stands for a list's items. */
const EXPRESSIBLE: Readonly<Record<string, string>> = {
  '': 'apiVersion kind anonymous jwt',
  anonymous: 'enabled conditions',
  'anonymous.conditions.*': 'path',
  'jwt.*': 'issuer claimMappings claimValidationRules',
  'jwt.*.issuer': 'url audiences audienceMatchPolicy certificateAuthority',
  'jwt.*.claimMappings': 'username groups',
  'jwt.*.claimMappings.username': 'claim prefix',
  'jwt.*.claimMappings.groups': 'claim prefix',
  'jwt.*.claimValidationRules.*': 'claim requiredValue',
};

function findInexpressible(value: ConfigValue, path: readonly string[]): string[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => findInexpressible(item, [...path, String(index)]));
  }
  if (!isMap(value)) {
    // The kubelet expands `$(NAME)` and `$$` in a flag.
    return /\$[$(]/.test(textIn(value)) ? [path.join('.')] : [];
  }
  const known = EXPRESSIBLE[path.join('.').replace(/\d+/g, '*')]?.split(' ') ?? [];
  return Object.entries(value).flatMap(([key, inner]) => {
    if (known.includes(key)) {
      return findInexpressible(inner, [...path, key]);
    }
    return isGiven(inner) ? [[...path, key].join('.')] : [];
  });
}

const refused = (below: string, remedy: string): NoEquivalent =>
  new NoEquivalent(remedy, `configuration.${below}`);

function checkAnonymous({ enabled, conditions }: ConfigMap): NoEquivalent | undefined {
  const paths = itemsIn(conditions).map((one) => textIn(mapIn(one)['path']));
  const isNarrow = paths.length > 0 && paths.every((path) => HEALTH_PATHS.includes(path));
  return (enabled ?? false) === false || isNarrow
    ? undefined
    : refused('anonymous', 'Remove it, and give those clients a token. Anonymous access is off.');
}

/** The API server demands a prefix beside a claim, so that it never has to guess one. */
function checkMapping(name: string, { claim, prefix }: ConfigMap): NoEquivalent | undefined {
  if (textIn(claim) === '' || typeof prefix !== 'string') {
    return refused(`jwt.0.claimMappings.${name}`, 'Set both claim and prefix. The prefix may be "".');
  }
  return name === 'username' && prefix === '-'
    ? refused('jwt.0.claimMappings.username.prefix', 'Choose another prefix, or "" for none.')
    : undefined;
}

function checkRules(rules: readonly ConfigMap[]): NoEquivalent | undefined {
  const claims = rules.map(({ claim }) => textIn(claim));
  const index = rules.findIndex(
    ({ claim, requiredValue }, i) =>
      !/^[^\s=]+$/.test(textIn(claim)) ||
      claims.indexOf(textIn(claim)) !== i ||
      textIn(requiredValue) !== textIn(requiredValue).trim(),
  );
  return index < 0
    ? undefined
    : refused(
        `jwt.0.claimValidationRules.${index}`,
        'Give each rule its own claim, without = or spaces, and a requiredValue without spaces around it.',
      );
}

function translateIssuer({
  issuer,
  claimMappings,
  claimValidationRules,
}: ConfigMap): Settings | NoEquivalent {
  const { url, audiences, certificateAuthority } = mapIn(issuer);
  const [username = {}, groups = {}] = ['username', 'groups'].map((key) => mapIn(mapIn(claimMappings)[key]));
  const rules = itemsIn(claimValidationRules).map(mapIn);
  if (itemsIn(audiences).length !== 1) {
    return refused('jwt.0.issuer.audiences', "List one audience: the client ID of the issuer's tokens.");
  }
  const problem =
    checkMapping('username', username) ??
    (isGiven(groups['claim']) ? checkMapping('groups', groups) : undefined) ??
    checkRules(rules);
  const required = rules.map(({ claim, requiredValue }) => `${textIn(claim)}=${textIn(requiredValue)}`);
  const flags = {
    'oidc-issuer-url': textIn(url),
    'oidc-client-id': textIn(itemsIn(audiences)[0]),
    'oidc-username-claim': textIn(username['claim']),
    // Without this flag, the API server would put the issuer's URL before the name.
    'oidc-username-prefix': textIn(username['prefix']) || '-',
    ...(isGiven(groups['claim']) && { 'oidc-groups-claim': textIn(groups['claim']) }),
    ...(isGiven(groups['prefix']) && { 'oidc-groups-prefix': textIn(groups['prefix']) }),
    ...(required.length > 0 && { 'oidc-required-claim': required }),
    'oidc-signing-algs': ALGORITHMS,
  };
  return problem ?? { [FLAGS]: flags, ...trusting(textIn(certificateAuthority)) };
}

const trusting = (content: string): Settings =>
  content === ''
    ? {}
    : {
        [`${FLAGS}.oidc-ca-file`]: CA_FILE,
        [VOLUMES]: [{ hostPath: CA_FOLDER, mountPath: CA_FOLDER, readonly: true }],
        [FILES]: [{ path: CA_FILE, op: 'create', permissions: 0o644, content }],
      };

/** Undoes the earlier documents, because each replaces the one before it. */
export function resetAuthentication({ kind }: ConfigMap, { earlier }: Surroundings): Settings[] {
  const last = ofKind(earlier, kind).at(-1);
  if (last === undefined) {
    return [];
  }
  const [jwt] = itemsIn(mapIn(last['configuration'])['jwt']);
  const ofCa = isGiven(mapIn(mapIn(jwt)['issuer'])['certificateAuthority'])
    ? [{ [VOLUMES]: [{ hostPath: CA_FOLDER, ...DELETE }], [FILES]: [{ path: CA_FILE, ...DELETE }] }]
    : [];
  return [...withoutKeys(FLAGS, OIDC_FLAGS), ...ofCa];
}

export function translateAuthentication(document: ConfigMap, around: Surroundings): Effect {
  const { configuration = {} } = document;
  const [unknown] = findInexpressible(configuration, []);
  if (unknown !== undefined) {
    return refused(
      unknown,
      'Remove it. An issuer can have a url, one audience, a claim and prefix for username and groups, and rules with claim and requiredValue.',
    );
  }
  const { anonymous, jwt = [] } = mapIn(configuration);
  const [issuer, second] = itemsIn(jwt).map(mapIn);
  if (second !== undefined || isMap(jwt)) {
    return refused('jwt', 'List one issuer. To combine several, put a broker such as Dex before them.');
  }
  const settings = checkAnonymous(mapIn(anonymous)) ?? (issuer === undefined ? {} : translateIssuer(issuer));
  return settings instanceof NoEquivalent ? settings : [...resetAuthentication(document, around), settings];
}
