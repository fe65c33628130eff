/** A tenant's name, labels, state and export policy. */
import { Group } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { Facts } from '../../ui/facts';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { State, Tag } from '../../ui/state';
import { Moment } from '../../ui/time';
import { ChangeExportPolicy, ExportPolicy } from '../exports/export-policy';
import { pairsOf } from '../machines/labels';
import { EditTenant } from './edit-tenant';

export function TenantDetails({ tenant }: { tenant: Schemas['Tenant'] }) {
  const { displayName, suspension, deletedAt, hasAdmin } = tenant;
  const labels = pairsOf(tenant.labels).sort();
  const names = {
    'Display name': displayName,
    Labels:
      labels.length === 0 ? (
        <span className="q-dim">None</span>
      ) : (
        <Group gap={6}>
          {labels.map((pair) => (
            <Tag key={pair}>{pair}</Tag>
          ))}
        </Group>
      ),
  };
  if (deletedAt !== null) {
    return (
      <>
        <Notice tone="idle">
          <span>
            This tenant was deleted at <Moment at={deletedAt} />. Its audit log and usage records stay.
          </span>
        </Notice>
        <Section title="Details">
          <Facts facts={names} />
        </Section>
      </>
    );
  }
  const actions = (
    <Group gap="xs">
      <ChangeExportPolicy tenant={tenant} />
      <EditTenant tenant={tenant} />
    </Group>
  );
  return (
    <Section title="Details" aside={actions}>
      <Facts
        facts={{
          State:
            suspension === null ? (
              <State state="Active" tone="ok" />
            ) : (
              <>
                <State state="Suspended" tone="warn" /> since <Moment at={suspension.at} />:{' '}
                {suspension.reason}
              </>
            ),
          ...names,
          Admin: hasAdmin === false ? <State state="None yet" tone="warn" /> : null,
          'Cluster exports': <ExportPolicy tenant={tenant} />,
        }}
      />
    </Section>
  );
}
