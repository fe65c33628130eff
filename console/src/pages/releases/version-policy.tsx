/** Which versions the installation allows, and the dialog that changes it. */
import { NativeSelect, MultiSelect } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, policyQuery } from '../../api/platform';
import { ReadState } from '../../ui/known';
import { Facts } from '../../ui/facts';
import { ActionButton } from '../../ui/forms/action-button';
import { ConfirmDialog } from '../../ui/forms/confirm-dialog';
import { CountInput } from '../../ui/forms/fields';
import { Section } from '../../ui/page';
import { useVersions, VersionSelect } from './version-select';

type Policy = Schemas['VersionPolicy'];

export function VersionPolicy() {
  const { data: policy, error, refetch } = useQuery(policyQuery);
  const refused = useRefusals(PLATFORM)('version-policy', 'write');
  const [isConfirming, setConfirming] = useState(false);
  if (policy === undefined) {
    return <ReadState of={{ data: policy, error, refetch }} />;
  }
  const rules = policy.effective;
  return (
    <Section
      title="Version policy"
      aside={
        <ActionButton
          look="section"
          refused={refused}
          aria-haspopup="dialog"
          onClick={() => setConfirming(true)}
        >
          Edit…
        </ActionButton>
      }
    >
      <Facts
        facts={{
          'Minimum Talos (managed)': rules.managedMinimum,
          'Minimum Talos (self-hosted)': rules.generalMinimum,
          Prereleases: rules.allowPrereleases ? 'Allowed' : 'Rejected',
          'Unsupported versions': `${rules.endOfSupport === 'refuse' ? 'Reject' : 'Warn'} after a ${rules.supportGraceDays}-day grace period`,
          'Allowed Talos versions': rules.talosVersions?.join(', '),
        }}
      />
      {isConfirming && <ChangePolicy policy={policy} close={() => setConfirming(false)} />}
    </Section>
  );
}

/** Empty policy fields use the defaults. */
function ChangePolicy({ policy: current, close }: { policy: Policy; close: () => void }) {
  const [{ policy, effective, version }] = useState(current);
  const versions = useVersions('talos');
  // The effective value is the default only while the policy leaves the field out.
  const defaultOf = (field: 'managedMinimum' | 'generalMinimum' | 'supportGraceDays'): string =>
    policy[field] === undefined ? `Default: ${effective[field]}` : 'Default';
  const initial = {
    managedMinimum: policy.managedMinimum ?? '',
    generalMinimum: policy.generalMinimum ?? '',
    endOfSupport: policy.endOfSupport ?? ('' as const),
    supportGraceDays: policy.supportGraceDays ?? ('' as const),
    talosVersions: policy.talosVersions ?? [],
  };
  const save = (values: typeof initial) =>
    api.PUT('/api/v1/version-policies/installation', {
      params: { header: { 'If-Match': `"${version}"` } },
      body: {
        ...policy,
        managedMinimum: values.managedMinimum || undefined,
        generalMinimum: values.generalMinimum || undefined,
        endOfSupport: values.endOfSupport || undefined,
        supportGraceDays: values.supportGraceDays === '' ? undefined : values.supportGraceDays,
        talosVersions: values.talosVersions.length === 0 ? undefined : values.talosVersions,
      },
    });
  return (
    <ConfirmDialog
      title="Edit version policy"
      label="Save"
      initial={initial}
      act={({ values }) => save(values)}
      close={close}
      instead={
        current.version === version
          ? undefined
          : 'Another user changed the policy, so your changes were not saved. Review the policy and try again.'
      }
    >
      {({ field }) => (
        <>
          <p>
            The policy applies to new requests. Existing clusters are not changed. Empty fields use the
            defaults.
          </p>
          <VersionSelect
            part="talos"
            label="Minimum Talos (managed)"
            none={defaultOf('managedMinimum')}
            {...field('managedMinimum')}
          />
          <VersionSelect
            part="talos"
            label="Minimum Talos (self-hosted)"
            none={defaultOf('generalMinimum')}
            {...field('generalMinimum')}
          />
          <NativeSelect label="Unsupported versions" data={END_OF_SUPPORT} {...field('endOfSupport')} />
          <CountInput
            required={false}
            label="Grace period (days)"
            description="Counted from the next minor release."
            placeholder={defaultOf('supportGraceDays')}
            {...field('supportGraceDays')}
          />
          <MultiSelect
            searchable
            data={[...new Set([...versions, ...initial.talosVersions])]}
            label="Allowed Talos versions"
            description="Leave empty to allow all releases that are not withdrawn."
            {...field('talosVersions')}
          />
        </>
      )}
    </ConfirmDialog>
  );
}

const END_OF_SUPPORT = [
  { value: '', label: 'Default' },
  { value: 'warn', label: 'Warn' },
  { value: 'refuse', label: 'Reject' },
];
