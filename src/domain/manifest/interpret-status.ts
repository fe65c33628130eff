/** Turns a failure Status of kube-apiserver into a short error without the values that the API server quotes. */
import { z } from 'zod';
import { ObjectError, type ObjectFault } from './object-error';
import type { ObjectRef } from './read-manifest';

const Status = z.object({
  message: z.string().default(''),
  details: z
    .object({
      causes: z.array(z.object({ field: z.string().default(''), message: z.string().default('') })).nullish(),
    })
    .nullish(),
});

const MAX_CAUSES = 10;
const MAX_CAUSE_LENGTH = 1_000;

/** Schema errors, which server-side apply reports as HTTP 500. */
const APPLY_SCHEMA_ERROR =
  /^failed to (?:create typed patch object|convert new object) \([^)]*\)(?: to proper version)?: (?:errors:\s*|unable to convert unstructured object to [^:]*: )?/;
const CREATE_SCHEMA_ERROR = /^\w+ in version "\w+" cannot be handled as a \w+: /;
/** Errors that admission reports as Forbidden, but that can resolve without changing the object. */
const MISSING_DEPENDENCY =
  /error looking up service account|because it is being terminated|no PriorityClass with name|RuntimeClass "[^"]{1,253}" not found|status unknown for quota|custom resource definition is terminating|not yet ready to handle request/;

export function interpretStatus(ref: ObjectRef, code: number, body: unknown): ObjectError {
  const { message = '', details } = Status.safeParse(body).data ?? {};
  const fields = (details?.causes ?? []).filter(({ field }) => field !== '').slice(0, MAX_CAUSES);
  const lines =
    fields.length > 0
      ? // Keep the first line only: the rest is a diff of the object.
        fields.map((cause) => `${cause.field}: ${withoutInvalidValue(cause.message).split('\n', 1).join()}`)
      : messageLines(message);
  const causes = lines.map((line) => line.trim().slice(0, MAX_CAUSE_LENGTH)).filter((line) => line !== '');
  const reason = (ref.kind === 'Secret' ? causes.map(describeSecretCause) : causes).join('; ');
  return new ObjectError(ref, classify(code, message), reason || `the Kubernetes API returned HTTP ${code}`);
}

function classify(code: number, message: string): ObjectFault {
  if (APPLY_SCHEMA_ERROR.test(message) || CREATE_SCHEMA_ERROR.test(message)) {
    return 'malformed';
  }
  if (code === 404 || MISSING_DEPENDENCY.test(message)) {
    return 'dependency';
  }
  return code >= 500 || [401, 408, 409, 429].includes(code) ? 'transient' : 'rejected';
}

/** Splits an API error into lines. Drops everything after "got", because that value is unescaped and may span lines. */
function messageLines(message: string): string[] {
  return message
    .replace(APPLY_SCHEMA_ERROR, '')
    .replace(CREATE_SCHEMA_ERROR, '')
    .replace(/(: expected [a-z ()]{1,30}), got .*/s, '$1')
    .replace(/(?:expected|of type) string$/, '$& (put the value in quotes)')
    .split('\n', MAX_CAUSES);
}

/** Removes VALUE from `Invalid value: VALUE: reason`. It is JSON or a Go literal, possibly a whole pod template. */
function withoutInvalidValue(message: string): string {
  const prefix = 'Invalid value';
  if (!message.startsWith(`${prefix}: `)) {
    return message;
  }
  let depth = 0;
  let isQuoted = false;
  for (let at = prefix.length + 2; at < message.length; at += 1) {
    const char = message.charAt(at);
    if (isQuoted) {
      at += Number(char === '\\');
      isQuoted = char !== '"';
    } else if (depth === 0 && message.startsWith(': ', at)) {
      return prefix + message.slice(at);
    } else {
      isQuoted = char === '"';
      depth += Number('{[('.includes(char)) - Number('}])'.includes(char));
    }
  }
  return prefix;
}

/** Messages that are safe to show for Secrets. An allow-list, because a webhook can quote a Secret in any encoding. */
const SAFE_FOR_SECRETS: readonly RegExp[] = [
  /^\.[\w./-]+: (?:expected (?:string \(put the value in quotes\)|map|list|boolean)|field not declared in schema)/,
  /^[\w.]+(?:\[[\w./-]+\])?: (?:Required value|Invalid value|Too long|Forbidden)(?:: field is immutable)?/,
  /^strict decoding error: unknown field "[\w.-]+"/,
  /^json: cannot unmarshal [a-z]+ into Go struct field [\w.]+ of type [\w[\]]+(?: \(put the value in quotes\))?/,
  /illegal base64 data/,
  /a valid config key must consist of alphanumeric characters, '-', '_' or '\.'/,
  /^namespaces "[a-z\d-]+" not found/,
  /^metadata\.namespace: namespace [a-z\d-]+ is being terminated/,
  /^admission webhook "[\w.-]+" denied the request/,
  /failed calling webhook "[\w.-]+"/,
  /ValidatingAdmissionPolicy '[\w.-]+' with binding '[\w.-]+' denied request/,
  /exceeded quota|status unknown for quota/,
];

const describeSecretCause = (cause: string): string =>
  SAFE_FOR_SECRETS.map((pattern) => pattern.exec(cause)?.[0]).find((safe) => safe !== undefined) ??
  'details are hidden for Secrets (see them with kubectl apply --dry-run=server)';
