import { SimpleGrid, NativeSelect } from '@mantine/core';
import { useQuery, useInfiniteQuery } from '@tanstack/react-query';
import { ADD_ONLY, unwrap, api, type Schemas } from '../../api/client';
import { rowsSoFar, useAllRows } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { optionsQuery } from '../../api/templates';
import { providersQuery } from '../../api/tenant';
import { counted } from '../../ui/format';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { GIB, CountInput } from '../../ui/forms/fields';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { VersionSelect } from '../releases/version-select';

type Pool = Schemas['StandbyPool'];
const REFRESH_MS = 5_000;

const Version = ({ version, chosen }: Pool['talos']) => (
  <>
    {version}
    {chosen !== version && <Note>follows {chosen ?? 'the default'}</Note>}
  </>
);

export function StandbysPage() {
  const pools = useQuery({
    queryKey: [PLATFORM, 'StandbyPool'],
    queryFn: ({ signal }) => unwrap(api.GET('/api/v1/standby-pools', { signal })),
    refetchInterval: REFRESH_MS,
  });
  const { data } = pools;
  return (
    <Page
      title="Standbys"
      lead="Control planes that are built in advance. A new cluster claims one and is Ready in seconds."
      actions={<EditPool />}
    >
      <Section title="Standby pools">
        <ListTable
          query={pools}
          empty={<Empty title="No standby pools" />}
          idOf={(pool) => [pool.size, pool.provider, pool.talos.chosen, pool.kubernetes.chosen].join()}
          cells={{
            Size: ({ size, provider }) => (
              <>
                {size}
                <Note>provider {provider}</Note>
              </>
            ),
            Talos: ({ talos }) => <Version {...talos} />,
            Kubernetes: ({ kubernetes }) => <Version {...kubernetes} />,
            Ready: ({ ready, count, building, problem }) => (
              <>
                {ready} of {count}
                {building > 0 && <Note>{building} building</Note>}
                {problem !== null && <Note>{problem}</Note>}
              </>
            ),
            Hits: ({ hits }) => hits,
            Misses: ({ misses }) => misses,
            'Idle resources': ({ idle }) => (
              <>
                {counted(idle.machines, 'machine')}
                <Note>
                  {counted(idle.cpus, 'CPU')}, {idle.memoryBytes / GIB} GiB memory, {idle.diskBytes / GIB} GiB
                  disk
                </Note>
              </>
            ),
          }}
          actions={(pool) => <EditPool pool={pool} />}
        />
        {data !== undefined && data.retiring > 0 && <Note>Standbys being deleted: {data.retiring}.</Note>}
        {data !== undefined && data.held > 0 && (
          <Note>
            Standbys on hold after a restore: {data.held}. See <code>quorate-admin platform clusters</code>.
          </Note>
        )}
      </Section>
    </Page>
  );
}

function EditPool({ pool }: { pool?: Pool }) {
  const options = useQuery(optionsQuery);
  const providerPages = useInfiniteQuery(providersQuery(PLATFORM));
  const sizes = rowsSoFar(options.data?.sizes).map(({ name }) => name);
  // A pool names its provider by the alias, as a template does.
  const providers = useAllRows(providerPages).flatMap(({ name, alias }) =>
    alias === null ? [] : { value: alias, label: `${name} (${alias})` },
  );
  const initial = {
    size: pool?.size ?? sizes[0] ?? '',
    provider: pool?.provider ?? providers[0]?.value ?? '',
    talosVersion: pool?.talos.chosen ?? '',
    kubernetesVersion: pool?.kubernetes.chosen ?? '',
    count: pool?.count ?? 2,
  };
  const lack =
    options.data === undefined || providerPages.data === undefined || providerPages.hasNextPage
      ? 'The sizes and providers have not loaded'
      : 'A pool needs a size and a provider for control planes';
  const save = ({ talosVersion, kubernetesVersion, ...body }: typeof initial) =>
    api.POST('/api/v1/standby-pools:set', {
      params: { header: pool === undefined ? ADD_ONLY : {} },
      body: {
        ...body,
        talosVersion: talosVersion || undefined,
        kubernetesVersion: kubernetesVersion || undefined,
      },
    });
  return (
    <ConfirmButton
      look={pool && 'row'}
      text={pool ? 'Edit…' : 'New pool'}
      refused={
        useRefusals(PLATFORM)('standby-pool', 'write') ??
        (initial.size && initial.provider ? undefined : lack)
      }
      title={pool ? `Edit the pool of size ${pool.size}` : 'New standby pool'}
      label="Save"
      initial={initial}
      act={({ values }) => save(values)}
    >
      {({ field }) => (
        <>
          {pool === undefined && (
            <SimpleGrid cols={2}>
              <NativeSelect label="Size" required data={sizes} {...field('size')} />
              <NativeSelect label="Provider" required data={providers} {...field('provider')} />
              <VersionSelect
                part="talos"
                withMinors
                label="Talos version"
                none="Default"
                {...field('talosVersion')}
              />
              <VersionSelect
                part="kubernetes"
                withMinors
                label="Kubernetes version"
                none="Default"
                {...field('kubernetesVersion')}
              />
            </SimpleGrid>
          )}
          <CountInput
            data-autofocus
            label="Standbys"
            description={pool && '0 removes the pool and deletes its standbys.'}
            min={pool === undefined ? 1 : 0}
            max={100}
            {...field('count')}
          />
        </>
      )}
    </ConfirmButton>
  );
}
