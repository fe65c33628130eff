/** Validates agent input; each error names its field. Limits keep one agent from filling the database. */
import { isIP } from 'node:net';
import type { InventoryItem, ListedMachine } from '../../domain/providers/evaluate-inventory';
import { DomainError, type Violation } from '../../domain/shared/errors';
import type {
  Machine,
  ProviderPatch,
  WriteStateRequest,
} from '../../generated/proto/quorate/provider/v1/provider';
import { MAX_STATE_VALUE_BYTES, type StateWrite } from '../../modules/providers/state/agent-state';
import { warningOf } from '../../modules/providers/machines/inventory-warning';
import { linkAddressOf, linkEndpoints } from '../../domain/link/link-addresses';

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const NAME = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const ENDPOINT = /^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9.-]{1,253}):([0-9]{1,5})$/;
/** PostgreSQL rejects NUL, and other control characters harm logs and terminals. */
const CONTROL = /[\p{Cc}\p{Cs}]/u;
const CONTROLS = /[\p{Cc}\p{Cs}]+/gu;
const MAX_ADDRESSES = 32;
const MAX_PATCH = 65_536;
const MAX_PATCHES = 20;
const MAX_FENCING_TOKEN = 2n ** 63n - 1n;
export const MAX_INVENTORY = 5_000;
export const MAX_STATE_KEY = 512;
const TALOS_PORT = 50_000;
const KUBERNETES_PORT = 6_443;

const fault = (path: string, reason: string, remedy: string): Violation => ({
  path,
  code: 'FIELD_INVALID',
  reason,
  remedy,
});

export function refuse(path: string, reason: string, remedy: string): never {
  throw new DomainError('invalid', 'REQUEST_INVALID', 'the request is not valid', {
    violations: [fault(path, reason, remedy)],
  });
}

export function readUuid(path: string, value: string): string {
  return UUID.test(value)
    ? value.toLowerCase()
    : refuse(path, 'Not a UUID.', 'Send the UUID in its 36-character form.');
}

export function readTime(path: string, value: Date | undefined): Date {
  return value !== undefined && value.getTime() > 0 && value.getUTCFullYear() <= 9999
    ? value
    : refuse(path, 'Missing or out of range.', 'Send the timestamp that the server sent.');
}

/** An agent's name is one or more DNS labels. */
export function readName(path: string, value: string): string {
  return NAME.test(value)
    ? value
    : refuse(
        path,
        'Not a DNS name of at most 63 characters.',
        'Use lower-case letters, digits, "-" and ".".',
      );
}

export function readText(path: string, value: string, maxLength: number): string {
  return CONTROL.test(value)
    ? refuse(path, 'Contains a control character.', 'Remove it.')
    : readLines(path, value, maxLength);
}

/** Validates multi-line text, such as PEM or YAML. */
export function readLines(path: string, value: string, maxLength: number): string {
  if (value.includes('\0')) {
    return refuse(path, 'Contains a NUL character.', 'Remove it.');
  }
  return value.length <= maxLength
    ? value
    : refuse(path, `Longer than ${maxLength} characters.`, 'Shorten it.');
}

/** Free text is truncated, not rejected, so that a long message cannot lose a report. */
export function readWords(value: string, maxLength: number): string {
  const words = value.replace(CONTROLS, ' ').trim();
  return words.length <= maxLength ? words : `${words.slice(0, maxLength - 1).replace(CONTROL, '')}…`;
}

/** Rejects fencing tokens outside the database's integer range. */
export function readFencingToken(path: string, value: bigint): bigint {
  return value <= MAX_FENCING_TOKEN
    ? value
    : refuse(path, 'Not a lease token.', 'Send the token from the claim response.');
}

export function readAtMost<T>(path: string, values: readonly T[], limit: number): readonly T[] {
  return values.length <= limit ? values : refuse(path, `More than ${limit} items.`, 'Send fewer.');
}

/** Rejects duplicate patch names, which would make the order of patches ambiguous. */
export function readPatches(
  patches: readonly ProviderPatch[],
): readonly { readonly name: string; readonly content: string }[] {
  const names = new Set<string>();
  return readAtMost('patches', patches, MAX_PATCHES).map((patch, index) => {
    const path = `patches[${index}]`;
    const name = readGivenText(`${path}.name`, patch.name, 100);
    if (names.has(name)) {
      return refuse(`${path}.name`, 'Duplicate patch name.', 'Give each patch a unique name.');
    }
    names.add(name);
    return { name, content: readGivenLines(`${path}.content_yaml`, patch.contentYaml, MAX_PATCH) };
  });
}

export function readStateWrite({ sequence, key, value }: WriteStateRequest): StateWrite {
  if (sequence === 0) {
    return refuse('sequence', 'Required.', 'Number the writes of a lease from 1.');
  }
  return value !== undefined && value.length > MAX_STATE_VALUE_BYTES
    ? refuse('value', `Larger than ${MAX_STATE_VALUE_BYTES} bytes.`, 'Split it over several entries.')
    : { sequence, key: readGivenText('key', key, MAX_STATE_KEY), value };
}

export function readGivenText(path: string, value: string, maxLength: number): string {
  return value === '' ? refuse(path, 'Empty.', 'Send a value.') : readText(path, value, maxLength);
}

export function readGivenLines(path: string, value: string, maxLength: number): string {
  return value === '' ? refuse(path, 'Empty.', 'Send a value.') : readLines(path, value, maxLength);
}

function readEndpoint(path: string, value: string, [first]: readonly string[], port: number): string {
  const endpoint =
    value === '' && first !== undefined ? `${first.includes(':') ? `[${first}]` : first}:${port}` : value;
  const [, , digits] = ENDPOINT.exec(endpoint) ?? [];
  return Number(digits) > 0 && Number(digits) < 65_536
    ? endpoint
    : refuse(path, 'Not in host:port format.', 'Send host:port, or omit it and send at least one address.');
}

/** A linked machine is reached at the tunnel address of `requestId`, whatever endpoints the agent reports. */
export function readMachine(path: string, machine: Machine | undefined, requestId?: string): InventoryItem {
  if (machine === undefined) {
    return refuse(path, 'Required.', 'Describe the created machine.');
  }
  const { addresses } = machine;
  if (addresses.length > MAX_ADDRESSES || addresses.some((address) => isIP(address) === 0)) {
    return refuse(
      `${path}.addresses`,
      'Not a list of at most 32 IP addresses.',
      'Send IP addresses without port.',
    );
  }
  const linkAddress =
    machine.linked === true && requestId !== undefined ? linkAddressOf(requestId) : undefined;
  const endpoints = linkAddress === undefined ? machine : linkEndpoints(linkAddress);
  return {
    ...(linkAddress !== undefined && { linkAddress }),
    ...(linkAddress !== undefined && machine.awaitsInstallation === true && { canRejoin: true }),
    ref: readGivenText(`${path}.machine_ref`, machine.machineRef, 200),
    machineId: readUuid(`${path}.machine_id`, machine.machineId),
    addresses,
    talosEndpoint: readEndpoint(`${path}.talos_endpoint`, endpoints.talosEndpoint, addresses, TALOS_PORT),
    kubernetesEndpoint: readEndpoint(
      `${path}.kubernetes_endpoint`,
      endpoints.kubernetesEndpoint,
      addresses,
      KUBERNETES_PORT,
    ),
    failureDomain: readText(`${path}.failure_domain`, machine.failureDomain, 63) || null,
  };
}

/** A machine with invalid details is reduced to its identity. Only an invalid reference rejects the inventory. */
export function readInventory(machines: readonly Machine[]): { items: ListedMachine[]; warnings: string[] } {
  if (machines.length > MAX_INVENTORY) {
    return refuse('machines', `More than ${MAX_INVENTORY} items.`, 'Split the fleet over several providers.');
  }
  const warnings: string[] = [];
  const items = machines.map((machine, index) => {
    const path = `machines[${index}]`;
    const identity = {
      ref: readGivenText(`${path}.machine_ref`, machine.machineRef, 200),
      machineId: machine.machineId.toLowerCase(),
    };
    try {
      return machine.linked === true || (machine.addresses.length === 0 && machine.talosEndpoint === '')
        ? identity
        : {
            ...readMachine(path, machine),
            ...(UUID.test(machine.requestId) && { reportedRequestId: machine.requestId }),
          };
    } catch (error) {
      warnings.push(`${identity.ref}: ${warningOf(error)}`);
      return identity;
    }
  });
  return { items, warnings };
}
