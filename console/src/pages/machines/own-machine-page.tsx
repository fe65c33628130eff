/** One of the tenant's own machines, whether or not it is in a cluster. */
import { useInfiniteQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import type { Schemas } from '../../api/client';
import { ownMachinesQuery } from '../../api/tenant';
import { ReadState } from '../../ui/known';
import { CopyText } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { bytes } from '../../ui/format';
import { Empty, Page, Section } from '../../ui/page';
import { Age, LastTime } from '../../ui/time';
import { labelsText } from './labels';
import { MachineActions, MachineStatus } from './machine-table';

export function OwnMachinePage() {
  const { tenant = '', machine: id = '' } = useParams();
  const { data, error, refetch } = useInfiniteQuery(ownMachinesQuery(tenant, { search: id }));
  const machine = data?.pages[0]?.items.find((one) => one.id === id);
  return (
    <Page
      title={machine?.hostname ?? id}
      back={<Link to={`/t/${tenant}/machines`}>Machines</Link>}
      actions={machine && <MachineActions tenant={tenant} machine={machine} />}
    >
      <ReadState of={{ data, error, refetch }} />
      {data !== undefined && machine === undefined && (
        <Empty title="Machine not found">It may have been removed.</Empty>
      )}
      {machine !== undefined && <Details tenant={tenant} machine={machine} />}
    </Page>
  );
}

function Details({ tenant, machine }: { tenant: string; machine: Schemas['Machine'] }) {
  const { cluster, hostname, hardware, link } = machine;
  return (
    <Section title="Details">
      <Facts
        facts={{
          Status: <MachineStatus machine={machine} />,
          Cluster:
            cluster === null ? (
              'None; it is available'
            ) : (
              <Link to={`/t/${tenant}/clusters/${cluster}/machines/${hostname ?? ''}`}>{cluster}</Link>
            ),
          Source: machine.provider === '' ? 'Joined with a token' : `Provider ${machine.provider}`,
          Tunnel: link && `${link.state}, over ${link.transport === 'udp' ? 'UDP' : 'gRPC'}`,
          Talos: machine.talosVersion,
          Stage: machine.stage,
          Hardware: hardware && `${hardware.cpus} CPU, ${bytes(hardware.memoryBytes)}`,
          Disks: hardware?.disks
            .map(({ path, sizeBytes, model }) => `${path} ${bytes(sizeBytes)} ${model}`.trim())
            .join(', '),
          Labels: labelsText(machine.labels) || '–',
          'First seen': <Age at={machine.firstSeenAt} ago />,
          'Last seen': <LastTime at={machine.lastSeenAt} />,
          ID: <CopyText text={machine.id} />,
        }}
      />
    </Section>
  );
}
