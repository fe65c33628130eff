import { clustersText, labelOf, roleText } from '../../../domain/shared/access-labels';
import type { AccessEntry } from '../../api/api-types';
import type { ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';

export function accessShape(now: number, { withTenant = false } = {}): ListShape<AccessEntry> {
  return {
    noun: 'access',
    name: (entry) => entry.holder ?? entry.key,
    none: 'Nobody has access.',
    columns: [
      ...(withTenant ? [{ title: 'TENANT', cell: (entry: AccessEntry) => entry.tenant }] : []),
      { title: 'KIND', cell: (entry) => entry.kind },
      { title: 'NAME', cell: labelOf },
      { title: 'ROLE', cell: roleText },
      { title: 'CLUSTERS', cell: (entry) => (entry.role === null ? '-' : (clustersText(entry) ?? 'all')) },
      { title: 'CREATED BY', cell: (entry) => entry.createdBy ?? '-' },
      { title: 'LAST USED', cell: (entry) => relativeAge(entry.lastUsedAt, now) },
      { title: 'ENDS', cell: (entry) => entry.expiresAt ?? 'never' },
      { title: 'ROTATED BY', cell: (entry) => entry.rotatedBy ?? '-', wide: true },
      { title: 'HOLDER', cell: (entry) => entry.holder ?? '-', wide: true },
      { title: 'ID', cell: (entry) => entry.id, wide: true },
    ],
  };
}
