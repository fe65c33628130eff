/** The fields of a machine's config that the tenant's patches cannot set. */
import { useQuery } from '@tanstack/react-query';
import { machineConfigsQuery } from '../../api/cluster';
import { ReadState } from '../../ui/known';
import { FieldList } from '../../ui/field-list';
import { describeField, sentence } from '../../ui/format';
import { PlainTable } from '../../ui/lists/plain-table';
import { Section } from '../../ui/page';
import { useCluster } from './cluster-context';
import classes from './settings.module.css';

export function PlatformSettingsPage() {
  const { data, error, refetch } = useQuery(machineConfigsQuery(useCluster()));
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} rows={6} />;
  }
  return data.platformSettings.map(({ role, reserved, exceptions }) => (
    <Section
      key={role}
      title={`Settings that the platform owns on ${role === 'worker' ? 'workers' : 'the control plane'}`}
    >
      <PlainTable
        rows={[
          ...reserved.map(({ reason, fields }) => ({
            why: sentence(reason),
            fields: fields.map(describeField),
          })),
          ...(exceptions.length === 0
            ? []
            : [{ why: 'Exceptions, which a patch can set', fields: exceptions }]),
        ]}
        idOf={({ why }) => why}
        cells={{
          Reason: ({ why }) => <span className={classes.reason}>{why}</span>,
          Fields: ({ fields }) => <FieldList fields={fields} />,
        }}
      />
    </Section>
  ));
}
