import { queryOptions } from '@tanstack/react-query';
import { kindsOfEffects } from '../../../src/domain/shared/effect';
import { unwrap, api, type Schemas } from './client';

export type Preview = Schemas['SyncPreview'];

export interface Draft {
  readonly template: string;
  /** Contents of `file:` references, by relative path. */
  readonly files: Readonly<Record<string, string>>;
}

/** The preview is keyed by generation, because it depends on the current cluster spec. */
export const previewQuery = (tenant: string, draft: Draft, generation: number) =>
  queryOptions({
    queryKey: [tenant, 'Preview', generation, draft],
    queryFn: ({ signal }): Promise<Preview> =>
      unwrap(
        api.POST('/api/v1/tenants/{tenant}/templates:preview', {
          params: { path: { tenant } },
          body: draft,
          signal,
        }),
      ),
    retry: false,
    gcTime: 30_000,
  });

/** The query that consents to a preview. The server refuses the change if it would do anything else. */
export const consentTo = ({
  effects,
  token,
}: Pick<Preview, 'effects'> & Partial<Pick<Preview, 'token'>>): {
  accept?: string;
  previewToken?: string;
} => ({
  ...(effects.length > 0 && { accept: kindsOfEffects(effects).join() }),
  ...(typeof token === 'string' && { previewToken: token }),
});

/** Only a previewed draft is synced. */
export const syncTemplate = (tenant: string, draft: Draft, preview: Preview) =>
  unwrap(
    api.POST('/api/v1/tenants/{tenant}/templates:sync', {
      params: { path: { tenant }, query: consentTo(preview) },
      body: draft,
    }),
  );

export const optionsQuery = queryOptions({
  queryKey: ['options'],
  queryFn: () => unwrap(api.GET('/api/v1/options')),
});

export const classesQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'MachineClass'],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/machine-classes', {
          params: { path: { tenant }, query: { pageSize: 500 } },
          signal,
        }),
      ),
  });

/** Exports the given generation, or the current one. */
export const exportTemplate = (tenant: string, cluster: string, generation?: number): Promise<Draft> =>
  unwrap(
    api.GET('/api/v1/tenants/{tenant}/clusters/{cluster}/template', {
      params: { path: { tenant, cluster }, query: generation === undefined ? {} : { generation } },
    }),
  );

export const revisionsQuery = (tenant: string, cluster: string, generation: number) =>
  queryOptions({
    queryKey: ['revisions', tenant, cluster, generation],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/clusters/{cluster}/revisions', {
          params: { path: { tenant, cluster } },
          signal,
        }),
      ),
  });

/** Keyed by generation and not by tenant, so that only a change of the spec exports the template again. */
export const templateQuery = (tenant: string, cluster: string, generation: number) =>
  queryOptions({
    queryKey: ['template', tenant, cluster, generation],
    queryFn: () => exportTemplate(tenant, cluster),
  });
