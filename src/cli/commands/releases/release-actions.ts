import type { KubernetesMinor, TalosRelease, VersionPolicy } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne, printText, type ListShape, type Shape } from '../../output/print-result';
import { namesFlag, type Session, countFlag } from '../session';
import type { Item } from '../../api/routes';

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

const bare = (version: string): string => version.replace(/^v/, '');

export async function withdraw(
  session: Session,
  version: string,
  flags: { readonly reason: string; readonly use: string },
): Promise<void> {
  const { reason, use } = flags;
  const release = await session.api.post('/releases/{version}:withdraw', {
    version: bare(version),
    body: { reason, use },
  });
  await printOne(session, release, releaseShape);
}

export async function restore(session: Session, version: string): Promise<void> {
  const release = await session.api.post('/releases/{version}:restore', { version: bare(version) });
  await printOne(session, release, releaseShape);
}

const knownShape: ListShape<Item<'/releases'>> = {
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

export async function list(session: Session): Promise<void> {
  const { items } = await session.api.get('/releases');
  await printList(session, items, knownShape);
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

export async function listKubernetes(session: Session): Promise<void> {
  const { items } = await session.api.get('/kubernetes-releases');
  await printList(session, items, minorShape);
}

/** Withdraws the release if there is a reason, and otherwise offers it. */
export async function putKubernetes(
  session: Session,
  version: string,
  flags: { readonly reason?: string },
): Promise<void> {
  const minor = await session.api.put('/kubernetes-releases/{version}', {
    version: bare(version),
    body: { withdrawn: flags.reason },
  });
  await printOne(session, minor, minorShape);
}

type Rules = Readonly<Record<string, unknown>>;

/** Formats the effective version policy, and marks the rules that are not inherited. */
const policyText = ({ policy, effective }: VersionPolicy): string =>
  Object.entries(effective)
    .map(([field, value]) => `${field}: ${String(value)}${field in policy ? '  (set here)' : ''}\n`)
    .join('');

function policyOf(scope: string) {
  const [, kind, name = ''] = /^(tier|tenant)\/(.+)$/.exec(scope) ?? [];
  if (kind === undefined && scope !== 'installation') {
    throw usageError(`invalid policy scope "${scope}"`, 'use installation, tier/NAME or tenant/NAME');
  }
  const named = kind === 'tier' ? 'tiers/{tier}' : 'tenants/{tenant}';
  return [
    `/version-policies/${kind === undefined ? 'installation' : named}`,
    { tier: name, tenant: name },
  ] as const;
}

export interface PolicyFlags {
  readonly managedMinimum?: string;
  readonly generalMinimum?: string;
  readonly prereleases?: string;
  readonly endOfSupport?: string;
  readonly graceDays?: string;
  readonly only?: string;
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
    supportGraceDays: given(graceDays, (days) => countFlag('--grace-days', days)),
    talosVersions: given(only, namesFlag),
  };
};

export async function policy(
  session: Session,
  scope: string = 'installation',
  flags: PolicyFlags,
): Promise<void> {
  const [route, subject] = policyOf(scope);
  const asked = Object.entries(rulesOf(flags)).filter(([, value]) => value !== undefined);
  const found = await session.api.get(route, subject);
  const next: Rules = { ...found.policy, ...Object.fromEntries(asked) };
  const body = Object.fromEntries(Object.entries(next).filter(([, value]) => value !== null));
  const shown =
    asked.length === 0 ? found : await session.api.put(route, { ...subject, body, ifMatch: found.version });
  const name = shown.subject === '' ? shown.scope : `${shown.scope}/${shown.subject}`;
  await printText(session, shown, `policy/${name}`, policyText);
}
