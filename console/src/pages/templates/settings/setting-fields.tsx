/** The forms of a cluster's settings. Each reads and writes its field in the template's text. */
import { TagsInput, Radio, Stack, Checkbox, NativeSelect, TextInput } from '@mantine/core';
import { CountInput } from '../../../ui/forms/fields';
import { labelsOf, pairsOf } from '../../machines/labels';
import { ORDERS } from '../../maintenance/upgrade-orders';
import { type Place, readList, writeList, readField, writeValue, readMap } from '../template-text';

export interface SettingProps {
  readonly text: string;
  readonly setText: (text: string) => void;
  readonly fault: (path: string) => string | undefined;
}

export const inCluster = (...path: string[]): Place => ({ kind: 'Cluster', path });

export const NETWORKS = inCluster('features', 'authorizedNetworks');

export const NetworksField = ({ text, setText, fault }: SettingProps) => (
  <TagsInput
    label="Authorized networks"
    description="Only these IP addresses and CIDRs can reach the Kubernetes API. With none, any address can."
    splitChars={[',', ' ']}
    value={readList(text, NETWORKS)}
    onChange={(networks) => setText(writeList(text, NETWORKS, networks))}
    error={fault('Cluster.features.authorizedNetworks')}
  />
);

const AUDIT_LOG = inCluster('features', 'auditLog');
export const POLICIES = {
  '': ['Off', 'No events are recorded.'],
  changes: ['Changes', 'Writes, reads of Secrets, and exec, attach and port-forward.'],
  metadata: ['All requests', 'Every request, without its body.'],
  bodies: [
    'All requests, with bodies',
    'Also the bodies of writes, except those of Secrets, ConfigMaps and tokens.',
  ],
} as const;

export const AuditLogField = ({ text, setText, fault }: SettingProps) => (
  <Radio.Group
    label="Recorded requests"
    value={readField(text, AUDIT_LOG) ?? ''}
    onChange={(policy) => setText(writeValue(text, AUDIT_LOG, policy || undefined))}
    error={fault('Cluster.features.auditLog')}
  >
    <Stack gap="xs" mt="xs">
      {Object.entries(POLICIES).map(([value, [label, description]]) => (
        <Radio key={value} value={value} label={label} description={description} />
      ))}
    </Stack>
  </Radio.Group>
);

const ORDER = inCluster('upgradeOrder');

export const UpgradeOrderField = ({ text, setText, fault }: SettingProps) => (
  <Radio.Group
    label="Order in the platform’s upgrades"
    value={readField(text, ORDER) ?? 'normal'}
    onChange={(order) => setText(writeValue(text, ORDER, order === 'normal' ? undefined : order))}
    error={fault('Cluster.upgradeOrder')}
  >
    <Stack gap="xs" mt="xs">
      {Object.entries(ORDERS).map(([value, [label, description]]) => (
        <Radio key={value} value={value} label={label} description={description} />
      ))}
    </Stack>
  </Radio.Group>
);

const IDENTITY = inCluster('features', 'workloadIdentity');

export const WorkloadIdentityField = ({ text, setText, fault }: SettingProps) => (
  <Checkbox
    label="Give service-account tokens a public issuer"
    description="Once applied, this cannot be turned off. Earlier tokens stay valid."
    checked={readField(text, IDENTITY) === 'true'}
    onChange={({ target }) => setText(writeValue(text, IDENTITY, target.checked || undefined))}
    error={fault('Cluster.features.workloadIdentity')}
  />
);

const SERVICE_ADDRESSES = inCluster('features', 'serviceAddresses');

export const ServiceAddressesField = ({ text, setText, fault }: SettingProps) => (
  <CountInput
    label="Number of service addresses"
    description="They need a pool of a machine class that the platform offers. A lower number releases the newest."
    defaultValue={Number(readField(text, SERVICE_ADDRESSES) ?? 0)}
    onChange={(count) => setText(writeValue(text, SERVICE_ADDRESSES, count === 0 ? undefined : count))}
    error={fault('Cluster.features.serviceAddresses')}
  />
);

const INTERVAL = inCluster('features', 'backupConfiguration', 'interval');
const INTERVALS = ['5m', '15m', '30m', '1h', '6h', '12h', '24h'];

export function BackupsField({ text, setText, fault }: SettingProps) {
  const interval = readField(text, INTERVAL) ?? '';
  // An export writes no backups as 0 or 0s.
  const value = /^0s?$/.test(interval) ? '0' : interval;
  const every = [...new Set([...INTERVALS, value])].filter((one) => one !== '' && one !== '0');
  return (
    <NativeSelect
      label="Back up etcd"
      description="A restore loses the changes since the last backup."
      data={[
        { value: '', label: 'At the default interval' },
        ...every.map((one) => ({ value: one, label: `Every ${one}` })),
        { value: '0', label: 'Never' },
      ]}
      value={value}
      onChange={({ target }) => setText(writeValue(text, INTERVAL, target.value || undefined))}
      error={fault('Cluster.features.backupConfiguration')}
    />
  );
}

export const TTL = inCluster('ttl');

export const LifetimeField = ({ text, setText, fault }: SettingProps) => (
  <TextInput
    label="Lifetime"
    description="The cluster is deleted after this time, such as 4h or 7d. A new lifetime counts from now, and a changed one moves the end by the difference. Leave it empty to keep the cluster."
    value={readField(text, TTL) ?? ''}
    onChange={({ target }) => setText(writeValue(text, TTL, target.value.trim() || undefined))}
    error={fault('Cluster.ttl')}
  />
);

export const LABELS = inCluster('labels');

export function LabelsField({ text, setText, fault }: SettingProps) {
  const write = (pairs: string[]): void =>
    setText(writeValue(text, LABELS, pairs.length === 0 ? undefined : labelsOf(pairs)));
  return (
    <TagsInput
      label="Labels"
      description="Type key=value and press Enter."
      splitChars={[]}
      value={pairsOf(readMap(text, LABELS))}
      onChange={write}
      error={fault('Cluster.labels')}
    />
  );
}
