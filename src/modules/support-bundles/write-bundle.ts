/** Reads the sections that a caller may see, and writes them with one set of placeholders. */
import { Logger } from '@nestjs/common';
import type { AccessKey } from '../../domain/access/access-matrix';
import { decideAccess } from '../../domain/access/decide-access';
import type { Principal } from '../../domain/access/principal';
import { applyAllowList, type AllowList } from '../../domain/support-bundles/allow-list';
import { withPlaceholders } from '../../domain/support-bundles/placeholders';
import { timeOf } from '../../platform/http/names';
import { RELEASE } from '../../platform/release';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { RequestContext } from '../../platform/http/request-context';
import { callerOf } from '../clusters/machines/admit-to-machine';
import type { SupportBundle } from './support-bundles.schemas';

export const FIRST_PAGE: PageRequest = { size: 500, after: undefined };

export interface Content {
  readonly value: unknown;
  readonly isTruncated?: boolean;
}

export interface Section {
  /** The route that shows the same data. Only a caller who may use it gets the section. */
  readonly route: { readonly access: AccessKey };
  readonly fields: AllowList;
  readonly read: () => Promise<Content>;
}

export const listed = <T>({ items, next }: Page<T>, present: (item: T) => unknown): Content => ({
  value: items.map((item) => present(item)),
  isTruncated: next !== undefined,
});

function requesterOf({ support, isPlatform }: Principal): SupportBundle['requester'] {
  if (support !== undefined) {
    return 'support-session';
  }
  return isPlatform ? 'operator' : 'tenant';
}

const logger = new Logger('SupportBundle');

/** A section that fails is named and left out, because a bundle is most needed when something is broken. */
export async function writeBundle(
  kind: SupportBundle['kind'],
  context: RequestContext,
  sections: Readonly<Record<string, Section>>,
): Promise<SupportBundle> {
  const allowed = Object.entries(sections).filter(
    ([, { route }]) => decideAccess({ ...callerOf(context), access: route.access }) === 'allowed',
  );
  const contents: (Content & { readonly name: string; readonly fields: AllowList })[] = [];
  const failed = new Set<string>();
  const fail = (name: string, error: unknown): void => {
    if (!failed.has(name)) {
      logger.warn('cannot read a section of a support bundle', { section: name, detail: String(error) });
    }
    failed.add(name);
  };
  // One at a time, so that a bundle holds few database connections.
  for (const [name, { fields, read }] of allowed) {
    try {
      contents.push({ name, fields, ...(await read()) });
    } catch (error) {
      fail(name, error);
    }
  }
  const written = withPlaceholders((placeholders) =>
    contents.flatMap(({ name, fields, value }) => {
      try {
        return [[name, applyAllowList(fields, value, placeholders)] as const];
      } catch (error) {
        // Some rules interpret a value, which may be damaged.
        fail(name, error);
        return [];
      }
    }),
  );
  return {
    kind,
    requester: requesterOf(context.principal),
    quorateVersion: RELEASE,
    createdAt: timeOf(new Date()),
    sections: Object.fromEntries(written),
    truncated: contents.filter(({ isTruncated }) => isTruncated === true).map(({ name }) => name),
    failed: [...failed],
  };
}
