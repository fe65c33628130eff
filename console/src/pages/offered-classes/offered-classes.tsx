/** The machine classes that the platform offers for tenants' workers. */
import { Checkbox, NativeSelect, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { offeredClassesQuery, PLATFORM } from '../../api/platform';
import { shapeText } from '../../ui/format';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { classBody, ClassShapeFields, CountInput, DEFAULT_CLASS_SHAPE } from '../../ui/forms/fields';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { State } from '../../ui/state';

type Offered = Schemas['OfferedClass'];
const PATH = '/api/v1/offered-classes';
const QUOTA = 'Machines per tenant. With 0, only tenants with their own quota see the class.';

/** `providers` are those that host no control planes. */
export function OfferedClasses({ providers }: { providers: readonly string[] }) {
  const refused = useRefusals(PLATFORM)('offered-class', 'write');
  return (
    <Section title="Offered machine classes" aside={<NewClass providers={providers} refused={refused} />}>
      <ListTable
        query={useQuery(offeredClassesQuery)}
        empty={
          <Empty title="No offered classes">Until you offer one, tenants must bring their own workers.</Empty>
        }
        idOf={({ name }) => name}
        cells={{
          Class: ({ name }) => name,
          Resources: shapeText,
          Provider: ({ provider }) => provider,
          Network: (offered) => <Network offered={offered} />,
          'Default quota': ({ defaultQuota }) => defaultQuota,
          Machines: ({ machines }) => machines,
        }}
        actions={(offered) => <Actions offered={offered} refused={refused} />}
      />
    </Section>
  );
}

function Network({ offered: { isolation, acceptSharedNetwork } }: { offered: Offered }) {
  if (isolation === 'isolated') {
    return <State state="Isolated" tone="ok" />;
  }
  if (acceptSharedNetwork) {
    return <State state="Shared, accepted" tone="warn" />;
  }
  return isolation === 'shared' ? (
    <State state="Shared, cannot grow" tone="bad" />
  ) : (
    <State state="No agent" />
  );
}

function NewClass({ providers, refused }: { providers: readonly string[]; refused: string | undefined }) {
  const [provider] = providers;
  const noProvider =
    'Create a provider without an alias first. Workers cannot share one with control planes.';
  return (
    <ConfirmButton
      look="section"
      text="Offer a class"
      refused={refused ?? (provider === undefined ? noProvider : undefined)}
      title="Offer a machine class"
      label="Offer"
      initial={{
        name: '',
        provider: provider ?? '',
        ...DEFAULT_CLASS_SHAPE,
        defaultQuota: 10,
        acceptSharedNetwork: false,
      }}
      act={({ values }) => api.POST(PATH, { body: classBody(values) })}
    >
      {({ field }) => (
        <>
          <TextInput
            data-autofocus
            required
            label="Name"
            description="Tenants use it in their templates."
            {...field('name')}
          />
          <NativeSelect label="Provider" data={providers} {...field('provider')} />
          <ClassShapeFields field={field} />
          <CountInput label="Default quota" description={QUOTA} {...field('defaultQuota')} />
          <Checkbox
            label="Accept a shared network"
            description="Needed if the provider does not isolate clusters, like libvirt. A new machine accepts a config from anyone who reaches it, so one tenant could take over another’s."
            {...field('acceptSharedNetwork')}
          />
        </>
      )}
    </ConfirmButton>
  );
}

function Actions({
  offered: { name, defaultQuota },
  refused,
}: {
  offered: Offered;
  refused: string | undefined;
}) {
  const params = { path: { name } };
  return (
    <>
      <ConfirmButton
        look="row"
        text="Quota…"
        refused={refused}
        title={`Default quota of ${name}`}
        label="Save"
        initial={{ defaultQuota }}
        act={({ values }) => api.PUT(`${PATH}/{name}/default-quota`, { params, body: values })}
      >
        {({ field }) => (
          <CountInput
            label="Default quota"
            description={`${QUOTA} Existing machines stay.`}
            {...field('defaultQuota')}
          />
        )}
      </ConfirmButton>
      <ConfirmButton
        look="row"
        refused={refused}
        title={`Delete class ${name}`}
        label="Delete"
        isDanger
        act={() => api.DELETE(`${PATH}/{name}`, { params })}
      >
        <p>A class can be deleted only if no cluster uses it.</p>
      </ConfirmButton>
    </>
  );
}
