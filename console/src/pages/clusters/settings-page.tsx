import { Button, Checkbox, NativeSelect } from '@mantine/core';
import type { ReactNode, ComponentType } from 'react';
import { Link, useNavigate } from 'react-router';
import { useQuery } from '@tanstack/react-query';
import { api, unwrap } from '../../api/client';
import { settingsQuery } from '../../api/cluster';
import { useMay } from '../../api/permissions';
import { maintenanceQuery } from '../../api/upgrades';
import { refusalOf, RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { DRY_RUN, DryRun } from '../../ui/forms/dry-run';
import { Section } from '../../ui/page';
import { Moment } from '../../ui/time';
import { LastBackup } from '../backups/last-backup';
import { labelsText } from '../machines/labels';
import { windowText } from '../maintenance/window-text';
import { useServiceAddresses } from '../service-addresses/use-service-addresses';
import { EditSetting } from '../templates/settings/edit-setting';
import {
  type SettingProps,
  BackupsField,
  AuditLogField,
  WorkloadIdentityField,
  LabelsField,
  LifetimeField,
  NetworksField,
  POLICIES,
  UpgradeOrderField,
  ServiceAddressesField,
} from '../templates/settings/setting-fields';
import { ORDERS } from '../maintenance/upgrade-orders';
import { PatchFields } from '../templates/settings/patch-fields';
import { WindowFields } from '../templates/settings/window-fields';
import { useCluster, type ClusterContext } from './cluster-context';
import { PauseButton, ResumeButton } from './pause';
import { Notice } from '../../ui/notice';
import classes from './settings.module.css';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}';

export function SettingsPage() {
  const context = useCluster();
  return (
    <>
      <Configuration />
      <Section title="Danger zone">
        <Row title="Pause" text="Stop reconciling the cluster, for example while you troubleshoot it.">
          {context.found.pause === null ? (
            <PauseButton context={context} />
          ) : (
            <ResumeButton context={context} />
          )}
        </Row>
        <Row
          title="Certificate authorities"
          text="Rotate the CAs and tokens, for example after a break-glass kubeconfig leaks or a worker is stolen."
        >
          <RotateButton context={context} />
        </Row>
        <Row
          title="Deletion protection"
          text={
            context.found.deletionProtection
              ? 'On: requests to delete the cluster are refused. Every other change is accepted.'
              : 'Off: anyone with the operator role can delete the cluster.'
          }
        >
          <ProtectButton context={context} />
        </Row>
        <Row
          title="Lifetime"
          text={
            context.found.expiresAt === null ? (
              'Unlimited: the cluster does not expire.'
            ) : (
              <>
                Ends at <Moment at={context.found.expiresAt} />, when the cluster is deleted.
              </>
            )
          }
        >
          <EditSetting title="Lifetime" fields={LifetimeField} refused={undefined} />
        </Row>
        <Row
          title="Delete"
          text="Remove all machines, workers first. Backups are kept for 30 days and can be restored to a new cluster."
        >
          <DeleteButton context={context} />
        </Row>
      </Section>
    </>
  );
}

function patchesText({ talos, kubernetes }: ClusterContext['found']['follows']): string {
  const followed = [talos && `Talos ${talos}`, kubernetes && `Kubernetes ${kubernetes}`].filter(Boolean);
  return followed.length === 0 ? 'Off. The versions are pinned.' : `On for ${followed.join(' and ')}.`;
}

function Configuration() {
  const context = useCluster();
  const { managed, backup, labels, follows } = context.found;
  const { data: maintenance } = useQuery(maintenanceQuery(context));
  const enabled = useMay(context.tenant, 'template', 'status');
  const { data: settings } = useQuery({ ...settingsQuery(context), enabled });
  const described = (value: string | undefined, text: string): string =>
    value === undefined ? text : `${value}. ${text}`;
  const row = (title: string, text: ReactNode, fields: ComponentType<SettingProps>, refused?: string) => (
    <Row title={title} text={text}>
      <EditSetting title={title} fields={fields} refused={refused} />
    </Row>
  );
  return (
    <Section title="Configuration">
      {row('Automatic patches', patchesText(follows), PatchFields)}
      {row('Maintenance window', maintenance && windowText(maintenance.window), WindowFields)}
      {row('Upgrade order', maintenance && ORDERS[maintenance.upgradeOrder].join('. '), UpgradeOrderField)}
      {row(
        'Backups',
        <>
          Last backup: <LastBackup backup={backup} />
        </>,
        BackupsField,
      )}
      {row(
        'Audit log',
        described(
          settings && POLICIES[settings.auditLog ?? ''][0],
          'Records requests to the Kubernetes API, which the Logs tab shows.',
        ),
        AuditLogField,
        managed ? undefined : 'Only a managed control plane has an audit log',
      )}
      {row(
        'Workload identity',
        <>
          {described(
            settings && (settings.workloadIdentity ? 'On' : 'Off'),
            'Lets AWS, Vault and other services verify service-account tokens.',
          )}
          <Issuer url={settings?.issuer} />
        </>,
        WorkloadIdentityField,
      )}
      {row(
        'Authorized networks',
        described(
          settings && (settings.authorizedNetworks?.join(', ') ?? 'All addresses'),
          'Only these can reach the Kubernetes API.',
        ),
        NetworksField,
      )}
      <AddressesRow />
      {row('Labels', labelsText(labels) || 'None', LabelsField)}
      <Row title="Platform settings" text="The fields of the machines’ configs that your patches cannot set.">
        <Button component={Link} to="platform" variant="default">
          Show
        </Button>
      </Row>
    </Section>
  );
}

function AddressesRow() {
  const { managed } = useCluster().found;
  const addresses = useServiceAddresses()?.items.map(({ address }) => address);
  const current = addresses === undefined ? '' : `${addresses.join(', ') || 'None'}. `;
  return (
    <Row title="Service addresses" text={`${current}Stable addresses for load balancers such as MetalLB.`}>
      <EditSetting
        title="Service addresses"
        fields={ServiceAddressesField}
        refused={managed ? undefined : 'Only a cluster with a managed control plane has service addresses'}
      />
    </Row>
  );
}

const Issuer = ({ url }: { url: string | null | undefined }) =>
  url ? (
    <>
      {' '}
      Issuer URL: <code className={`q-code ${classes.url ?? ''}`}>{url}</code>
    </>
  ) : null;

function Row({ title, text, children }: { title: string; text: ReactNode; children: ReactNode }) {
  return (
    <div className={classes.row}>
      <div>
        <h3>{title}</h3>
        <p className="q-dim">{text}</p>
      </div>
      {children}
    </div>
  );
}

const GRACES = [
  { value: '0', label: 'None (existing kubeconfigs stop working)' },
  { value: '3600', label: '1 hour' },
  { value: '86400', label: '1 day' },
];

function RotateButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  return (
    <ConfirmButton
      look="danger"
      text="Rotate…"
      refused={refusalOf(found, 'rotate-ca')}
      title={`Rotate CAs for ${cluster}`}
      label="Rotate CAs"
      isWide
      isDanger
      needsReason
      name={cluster}
      initial={{ graceSeconds: '0', replaceDiscoveryIdentity: false, replaceSigningKey: false }}
      act={({ values, reason }) =>
        api.POST(`${PATH}:rotate-ca`, {
          params: { path: { tenant, cluster } },
          body: { ...values, reason, graceSeconds: Number(values.graceSeconds) },
        })
      }
    >
      {({ field, values: { replaceDiscoveryIdentity, replaceSigningKey } }) => (
        <>
          <DryRun
            key={`${replaceDiscoveryIdentity} ${replaceSigningKey}`}
            run={() =>
              unwrap(
                api.POST(`${PATH}:rotate-ca`, {
                  params: { path: { tenant, cluster }, query: DRY_RUN.query },
                  body: { ...DRY_RUN.body, replaceDiscoveryIdentity, replaceSigningKey },
                }),
              )
            }
          />
          <NativeSelect label="Grace period for kubeconfigs" data={GRACES} {...field('graceSeconds')} />
          <Checkbox
            label="Replace the discovery identity too"
            description="This locks removed machines out of KubeSpan."
            {...field('replaceDiscoveryIdentity')}
          />
          <Checkbox
            label="Replace the signing key too"
            description="This ends all service-account tokens. It needs Talos 1.14, and takes over an hour."
            {...field('replaceSigningKey')}
          />
        </>
      )}
    </ConfirmButton>
  );
}

function ProtectButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const verb = found.deletionProtection ? 'unprotect' : 'protect';
  return (
    <RequestButton
      look="plain"
      refused={refusalOf(found, verb)}
      act={() => api.POST(`${PATH}:${verb}`, { params: { path: { tenant, cluster } } })}
    >
      {found.deletionProtection ? 'Unprotect' : 'Protect'}
    </RequestButton>
  );
}

function DeleteButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const navigate = useNavigate();
  const remove = async ({ values }: { values: { allowUnprotected: boolean } }): Promise<void> => {
    const query = values.allowUnprotected ? ({ allowUnprotected: 'true' } as const) : {};
    await api.DELETE(PATH, { params: { path: { tenant, cluster }, query } });
    await navigate(`/t/${tenant}/clusters/${cluster}`);
  };
  return (
    <ConfirmButton
      look="danger"
      text="Delete…"
      refused={refusalOf(found, 'delete')}
      title={`Delete ${cluster}`}
      label="Delete cluster"
      isDanger
      name={cluster}
      initial={{ allowUnprotected: false }}
      act={remove}
    >
      {({ field }) => (
        <>
          <p>This permanently deletes the cluster and all its workloads.</p>
          {found.pause !== null && (
            <Notice tone="warn">The cluster is paused, so the deletion waits until it is resumed.</Notice>
          )}
          {found.backup.newestAt === null && found.backup.intervalSeconds > 0 && (
            <Checkbox
              label="Delete without a backup"
              description="The cluster has no backup yet. If none can be taken, it cannot be restored."
              {...field('allowUnprotected')}
            />
          )}
        </>
      )}
    </ConfirmButton>
  );
}
