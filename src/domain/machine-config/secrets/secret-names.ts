/** Recognizes secret names and values in Talos fields, environment variables and manifests. */

/** Matches names that end like a secret's, such as `TS_AUTHKEY` and `privateKey`, ignoring case, `-`, `_` and `.`. */
const SECRET =
  /(?:passwords?|passwd|passphrase|secrets?|tokens?|(?:api|auth|private|access|secret|preshared|encryption|signing|license)keys?|credentials?|identitytoken)$/;
/** Names that mark a secret only when they are the whole name, not its suffix. */
const EXACT = new Set(['auth', 'authorization', 'pwd', 'dockerconfigjson', 'psk']);

export function isSecretName(name: string): boolean {
  const plain = name.toLowerCase().replaceAll(/[-_.]/g, '');
  // An upper-case name is an environment variable, in which the word KEY marks a secret.
  return SECRET.test(plain) || EXACT.has(plain) || /^[A-Z0-9_]*_KEY$/.test(name);
}

/** Parent fields under which `key` is a private key, not an ordinary Kubernetes field. */
const HOLDERS = new Set([
  'ca',
  'aggregatorCA',
  'issuingCA',
  'serviceAccount',
  'clientIdentity',
  'certs',
  'os',
  'k8s',
]);

export function isKeyOfKeys(path: readonly string[], text: string): boolean {
  if (path.at(-1) !== 'key') {
    return false;
  }
  return HOLDERS.has(path.at(-2) ?? '') || /^[A-Za-z0-9+/_=-]{40,}$/.test(text);
}

const PEM = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/;
/** Matches base64 of a PEM text, which is how machine configs store keys. */
const BASE64_PEM = /^LS0tLS1CRUdJTi[A-Za-z0-9+/=\s]+$/;
/** Starts at `://` and looks back, because a search for the scheme would scan a long word again from each letter. */
const URL_PASSWORD = /:\/\/(?<=[a-z][0-9+.-]*:\/\/)[^\s/?#@:]*:[^\s/?#@]+@/i;
const NAMED_IN_TEXT = /(?:token|secret|passw(?:or)?d|passphrase|api-?key|auth-?key)=[^\s&]/i;
const BOOTSTRAP_TOKEN = /(?:^|[^a-z0-9.])[a-z0-9]{6}\.[a-z0-9]{16}(?:$|[^a-z0-9.])/;
const BEARER = /\b(?:bearer|basic) [A-Za-z0-9+/_.=-]{8,}/i;

export function holdsSecret(text: string): boolean {
  return (
    PEM.test(text) ||
    (BASE64_PEM.test(text) && PEM.test(decoded(text))) ||
    [URL_PASSWORD, NAMED_IN_TEXT, BOOTSTRAP_TOKEN, BEARER].some((pattern) => pattern.test(text))
  );
}

/** The first word of a value, after any quotes or the bracket of a list. */
const VALUE = String.raw`(?:\[\s*)?(?:"""\s*|'''\s*|["'])?([^\s"']+)`;
const NAME = String.raw`(?<![\w.-])([\w.-]+)`;
/** The ways in which files give a name a value. The groups are the name and the value's first word. */
const ASSIGNMENTS = [
  // TOML, INI, properties and shell scripts
  new RegExp(String.raw`${NAME}["']?[ \t]*=(?!=)[ \t]*${VALUE}`, 'g'),
  // JSON
  /"([\w.-]+)"\s*:\s*"([^"]+)/g,
  // XML
  /<([\w.-]+)>([^<\s][^<]*)/g,
  // A flag of a command
  new RegExp(String.raw`(?<!\S)--([\w-]+)[ \t]+(?!-)${VALUE}`, 'g'),
  // A line of two words, as in redis.conf
  /^[ \t]*([\w.-]+)[ \t]+(\S+)[ \t]*$/gm,
  // netrc
  /\blogin\s+\S+\s+(password)\s+(\S+)/g,
];

/** The values that a file of any format assigns to the names of secrets. */
export const assignedSecrets = (text: string): readonly string[] =>
  ASSIGNMENTS.flatMap((pattern) =>
    [...text.matchAll(pattern)].flatMap(([, name = '', value = '']) =>
      isSecretName(name) && !/^(?:true|false|null)$/.test(value) ? [value] : [],
    ),
  );

function decoded(base64: string): string {
  try {
    return atob(base64.replaceAll(/\s/g, ''));
  } catch {
    // Base64 that is truncated or invalid may be a private key, so treat it as one.
    return '-----BEGIN PRIVATE KEY-----';
  }
}
