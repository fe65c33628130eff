/** Creates a join token, shows how to boot Talos with it, and lists the machines as they arrive. */
import { Button, Checkbox, Group, NativeSelect, Stack, TextInput } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { api, unwrap, type Schemas } from '../../api/client';
import { optionsQuery } from '../../api/templates';
import { ownMachinesQuery } from '../../api/tenant';
import { Command } from '../../ui/copy';
import { useRequestForm } from '../../ui/forms/use-request-form';
import { Known } from '../../ui/known';
import { Listing } from '../../ui/lists/listing';
import { Notice } from '../../ui/notice';
import { Empty, Page, Section } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { parseLabels } from '../machines/labels';
import { MachineTable } from '../machines/machine-table';
import { MachineJoinTokens } from './machine-join-tokens';

const LIFETIMES = [
  { label: '1 hour', value: '3600' },
  { label: '1 day', value: '86400' },
  { label: '30 days', value: '2592000' },
  { label: '1 year', value: '31536000' },
];

export function AddMachinesPage() {
  const { tenant = '' } = useParams();
  const options = useQuery(optionsQuery);
  const available = useInfiniteQuery(ownMachinesQuery(tenant, { free: 'true' }));
  if (options.data?.machineJoining !== true) {
    return (
      <Page title="Add machines" back={<Link to={`/t/${tenant}/machines`}>Machines</Link>}>
        <Known of={options}>
          {() => (
            <Empty
              title="Joining machines is turned off"
              action={<Link to={`/t/${tenant}/clusters`}>Clusters</Link>}
            >
              Add workers to a cluster from a machine class, or ask your platform operator to enable
              SideroLink.
            </Empty>
          )}
        </Known>
      </Page>
    );
  }
  return (
    <Page
      title="Add machines"
      back={<Link to={`/t/${tenant}/machines`}>Machines</Link>}
      lead="Boot Talos at home or in any cloud. A machine needs outbound access only."
    >
      <Section title="Boot Talos with a join token">
        <JoinForm tenant={tenant} />
      </Section>
      <Section title="Available machines">
        <Listing
          query={available}
          empty={<Empty title="Waiting for machines">They appear here as they join.</Empty>}
        >
          {(rows) => <MachineTable tenant={tenant} rows={rows} />}
        </Listing>
      </Section>
      <MachineJoinTokens tenant={tenant} />
    </Page>
  );
}

function JoinForm({ tenant }: { tenant: string }) {
  const initial = { labels: '', ttlSeconds: '86400', images: true };
  const { field, submit, isPending, result, error } = useRequestForm(
    initial,
    ({ labels, ttlSeconds, images }) =>
      unwrap(
        api.POST('/api/v1/tenants/{tenant}/machine-join-tokens', {
          params: { path: { tenant } },
          body: { labels: parseLabels(labels), ttlSeconds: Number(ttlSeconds), images },
        }),
      ),
  );
  return result !== undefined ? (
    <BootOptions join={result} />
  ) : (
    <form onSubmit={submit}>
      <Stack align="flex-start" p="md">
        <Group>
          <TextInput label="Initial labels" placeholder="site=home, gpu=true" {...field('labels')} />
          <NativeSelect label="Valid for" data={LIFETIMES} {...field('ttlSeconds')} />
        </Group>
        <Checkbox
          label="Create boot images, which sends the token to the Image Factory"
          {...field('images')}
        />
        <Button type="submit" loading={isPending}>
          Create join token
        </Button>
        {error !== null && <ProblemNotice error={error} />}
      </Stack>
    </form>
  );
}

function BootOptions({
  join: { images, kernelArgs, configDocuments, warnings },
}: {
  join: Schemas['MachineJoin'];
}) {
  return (
    <Stack gap="sm">
      {[
        'Use any one of these. Each contains the token: keep it secret. It will not be shown again.',
        ...warnings,
      ].map((text) => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
      {images.length > 0 && (
        <>
          <h3>Image</h3>
          <Group>
            {images.map(({ name, url }) => (
              <a key={name} href={url} target="_blank" rel="noreferrer">
                {name}
              </a>
            ))}
          </Group>
        </>
      )}
      <h3>Kernel arguments</h3>
      <Command what="kernel arguments">{kernelArgs.join(' ')}</Command>
      <h3>User data</h3>
      <Command what="user data">{configDocuments}</Command>
    </Stack>
  );
}
