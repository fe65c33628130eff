import type { KubernetesMinor } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne, type ListShape, type Shape } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { namesFlag, openSession, type SessionFlags } from '../session';

interface TalosRelease {
  readonly version: string;
  readonly withdrawn: { readonly reason: string; readonly use: string } | null;
}

interface KnownRelease extends TalosRelease {
  readonly kubernetes: { readonly min: string; readonly max: string } | null;
  readonly supportEndedOn: string | null;
  readonly caution: string | null;
}

const releaseShape: Shape<TalosRelease> = {
  noun: 'release',
  name: (r) => r.version,
  columns: [
    { title: 'TALOS', cell: (r) => r.version },
    { title: 'OFFERED', cell: (r) => (r.withdrawn === null ? 'yes' : 'no') },
    { title: 'REASON', cell: (r) => r.withdrawn?.reason ?? '' },
    { title: 'REPLACEMENT', cell: (r) => r.withdrawn?.use ?? '' },
  ],
};

const pathOf = (version: string): string => `releases/${encodeURIComponent(version.replace(/^v/, ''))}`;

export async function withdraw(
  terminal: Terminal,
  version: string,
  flags: SessionFlags & { readonly reason: string; readonly use: string },
): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const { reason, use } = flags;
  const release = await api.post<TalosRelease>(`${pathOf(version)}:withdraw`, { reason, use });
  await printOne(terminal, format, release, releaseShape);
}

export async function restore(terminal: Terminal, version: string, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const release = await api.post<TalosRelease>(`${pathOf(version)}:restore`, {});
  await printOne(terminal, format, release, releaseShape);
}

const knownShape: ListShape<KnownRelease> = {
  noun: 'release',
  name: ({ version }) => version,
  none: 'No releases.',
  columns: [
    { title: 'TALOS', cell: ({ version }) => version },
    { title: 'KUBERNETES', cell: ({ kubernetes: k }) => (k === null ? 'unknown' : `${k.min} to ${k.max}`) },
    { title: 'SUPPORT', cell: ({ supportEndedOn: on }) => (on === null ? 'yes' : `ended ${on}`) },
    {
      title: 'NOTES',
      cell: ({ withdrawn, caution }) =>
        withdrawn === null ? caution : `withdrawn: ${withdrawn.reason}; use ${withdrawn.use}`,
    },
  ],
};

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const { items } = await api.get<{ items: KnownRelease[] }>('releases');
  await printList(terminal, format, items, knownShape);
}

const minorShape: ListShape<KubernetesMinor> = {
  noun: 'release',
  name: ({ minor }) => minor,
  none: 'No releases.',
  columns: [
    { title: 'KUBERNETES', cell: ({ minor }) => minor },
    { title: 'LATEST', cell: ({ latest }) => latest },
    { title: 'SUPPORT ENDS', cell: ({ supportEndsOn }) => supportEndsOn },
    {
      title: 'WITHDRAWN',
      cell: ({ releases }) =>
        releases
          .flatMap((one) => (one.withdrawn === null ? [] : `${one.version}: ${one.withdrawn}`))
          .join('; '),
    },
  ],
};

export async function listKubernetes(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const { items } = await api.get<{ items: KubernetesMinor[] }>('kubernetes-releases');
  await printList(terminal, format, items, minorShape);
}

/** Withdraws the release if there is a reason, and otherwise offers it. */
export async function putKubernetes(
  terminal: Terminal,
  version: string,
  flags: SessionFlags & { readonly reason?: string },
): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const minor = await api.put<KubernetesMinor>(`kubernetes-${pathOf(version)}`, { withdrawn: flags.reason });
  await printOne(terminal, format, minor, minorShape);
}

type Rules = Readonly<Record<string, unknown>>;
interface VersionPolicy {
  readonly scope: string;
  readonly subject: string;
  readonly policy: Rules;
  readonly effective: Rules;
  readonly version: number;
}

const policyShape: Shape<VersionPolicy> = {
  noun: 'policy',
  name: ({ scope, subject }) => (subject === '' ? scope : `${scope}/${subject}`),
  columns: [],
};

/** Formats the effective version policy, and marks the rules that are not inherited. */
const policyText = ({ policy, effective }: VersionPolicy): string =>
  Object.entries(effective)
    .map(([field, value]) => `${field}: ${String(value)}${field in policy ? '  (set here)' : ''}\n`)
    .join('');

const policyPath = (scope: string): string => {
  const [, kind, name] = /^(tier|tenant)\/(.+)$/.exec(scope) ?? [];
  if (kind === undefined || name === undefined) {
    if (scope !== 'installation') {
      throw usageError(`invalid policy scope "${scope}"`, 'use installation, tier/NAME or tenant/NAME');
    }
    return 'version-policies/installation';
  }
  return `version-policies/${kind}s/${encodeURIComponent(name)}`;
};

export interface PolicyFlags extends SessionFlags {
  readonly managedMinimum?: string;
  readonly generalMinimum?: string;
  readonly prereleases?: string;
  readonly endOfSupport?: string;
  readonly graceDays?: string;
  readonly only?: string;
}

function daysOf(text: string): number {
  if (!/^\d+$/.test(text)) {
    throw usageError(`--grace-days ${text} is not a number of days`);
  }
  return Number(text);
}

/** Converts flags to version policy rules. An empty value makes a rule inherit from the wider policy. */
const rulesOf = (flags: PolicyFlags): Rules => {
  const { managedMinimum, generalMinimum, prereleases, endOfSupport, graceDays, only } = flags;
  const given = <T>(text: string | undefined, read: (text: string) => T): T | null | undefined =>
    text === undefined ? undefined : text === '' ? null : read(text);
  const as = (text: string): string => text;
  return {
    managedMinimum: given(managedMinimum, as),
    generalMinimum: given(generalMinimum, as),
    allowPrereleases: given(prereleases, (text) => text === 'allow'),
    endOfSupport: given(endOfSupport, as),
    supportGraceDays: given(graceDays, daysOf),
    talosVersions: given(only, namesFlag),
  };
};

export async function policy(terminal: Terminal, scope: string, flags: PolicyFlags): Promise<void> {
  const path = policyPath(scope);
  const asked = Object.entries(rulesOf(flags)).filter(([, value]) => value !== undefined);
  const { api, format } = await openSession(terminal, flags);
  const found = await api.get<VersionPolicy>(path);
  const next = { ...found.policy, ...Object.fromEntries(asked) };
  const body = Object.fromEntries(Object.entries(next).filter(([, value]) => value !== null));
  const shown =
    asked.length === 0 ? found : await api.put<VersionPolicy>(path, body, { version: found.version });
  await printOne(terminal, format, shown, policyShape, policyText);
}
