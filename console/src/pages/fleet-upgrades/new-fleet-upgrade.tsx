import { useNavigate } from 'react-router';
import { Checkbox, type MultiSelectProps, MultiSelect, SimpleGrid } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { type FleetUpgradeRequest, startFleetUpgrade } from '../../api/fleet-upgrades';
import { useAllRows } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, tenantsQuery } from '../../api/platform';
import { Fold } from '../../ui/fold';
import { counted } from '../../ui/format';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { VersionSelect } from '../releases/version-select';
import { FleetUpgradePreview } from './fleet-upgrade-preview';
import { describeStages, INITIAL_STAGES, lacksHours, StageFields, stageTerms } from './stage-fields';

const INITIAL = {
  talosVersion: '',
  kubernetesVersion: '',
  includesMinor: false,
  tenants: [] as string[],
  ...INITIAL_STAGES,
  overridesWindow: false,
};
const KEEP = 'Keep the current version';

const toRequest = (values: typeof INITIAL, reason: string): FleetUpgradeRequest => ({
  talosVersion: values.talosVersion || undefined,
  kubernetesVersion: values.kubernetesVersion || undefined,
  patchOnly: !values.includesMinor,
  tenants: values.tenants,
  ...stageTerms(values),
  overridesWindow: values.overridesWindow,
  reason,
});

const describeSchedule = ({ tenants, overridesWindow, ...stages }: typeof INITIAL): string =>
  [
    tenants.length === 0 ? 'All tenants' : counted(tenants.length, 'tenant'),
    describeStages(stages),
    overridesWindow ? 'ignores maintenance windows' : 'in maintenance windows',
  ].join(' · ');

export function NewFleetUpgrade() {
  const navigate = useNavigate();
  return (
    <ConfirmButton
      text="New upgrade"
      refused={useRefusals(PLATFORM)('fleet-upgrade', 'start')}
      title="New upgrade"
      label="Start"
      needsReason
      isWide
      initial={INITIAL}
      isBlocked={lacksHours}
      act={async ({ values, reason }) =>
        navigate(`/platform/upgrades/${await startFleetUpgrade(toRequest(values, reason))}`)
      }
    >
      {({ field, values }) => (
        <>
          <SimpleGrid cols={{ base: 1, xs: 2 }}>
            <VersionSelect part="talos" label="Talos" none={KEEP} {...field('talosVersion')} />
            <VersionSelect part="kubernetes" label="Kubernetes" none={KEEP} {...field('kubernetesVersion')} />
          </SimpleGrid>
          <Checkbox
            label="Include minor upgrades"
            description="Also upgrades clusters of the previous minor version, which cannot be undone."
            {...field('includesMinor')}
          />
          <Fold title="Tenants and schedule" note={describeSchedule(values)}>
            <SimpleGrid cols={{ base: 1, sm: 3 }}>
              <TenantsSelect {...field('tenants')} />
              <StageFields field={field} values={values} />
            </SimpleGrid>
            <Checkbox
              label="Ignore maintenance windows"
              description="For a security fix. Tenants who have a window see your reason."
              {...field('overridesWindow')}
            />
          </Fold>
          <FleetUpgradePreview typed={JSON.stringify(toRequest(values, '-'))} />
        </>
      )}
    </ConfirmButton>
  );
}

function TenantsSelect(select: MultiSelectProps) {
  const names = useAllRows(useInfiniteQuery(tenantsQuery(false))).map(({ name }) => name);
  return (
    <MultiSelect
      searchable
      limit={50}
      label="Limit to tenants"
      description="Leave empty for all tenants."
      data={names.filter((name) => name !== PLATFORM)}
      {...select}
    />
  );
}
