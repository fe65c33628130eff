/** Shared layout of the operator's pages for a managed control plane. */
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, Outlet, useOutletContext, useParams } from 'react-router';
import { controlPlaneQuery, readOnlyPatchesQuery, type ControlPlane } from '../../../api/control-plane';
import { useOffered } from '../../../api/permissions';
import { PLATFORM } from '../../../api/platform';
import { asProblem } from '../../../api/problem';
import { ReadState } from '../../../ui/known';
import { supportPath } from '../../../ui/cluster-link';
import { Notice } from '../../../ui/notice';
import { Empty, Page } from '../../../ui/page';
import { useShowsError } from '../../../ui/shown-errors';
import { Age } from '../../../ui/time';
import { WaitingRestore } from '../../backups/waiting-restore';
import { useRefreshOn } from '../../../live/refresh';
import { BundleButton } from '../../support-bundles/bundle-button';
import type { ClusterContext } from '../cluster-context';
import { Lead, Tabs } from '../cluster-heading';
import { AdviceNotice } from '../advice-notice';
import { PlaneButton, RetryButton } from './plane-actions';
import { PlaneWaysOut } from './ways-out';
import { VerdictBanner } from '../../../ui/verdict';

const WITHOUT_TIMELINE = {
  '': 'Overview',
  requests: 'Requests',
  patches: 'Patches',
  monitoring: 'Monitoring',
  logs: 'Logs',
  backups: 'Backups',
} as const;
const TABS = { ...WITHOUT_TIMELINE, timeline: 'Timeline' } as const;

/** Extends the tenant's context, so that the monitoring and log pages serve both. */
export const usePlane = (): ControlPlane => useOutletContext<{ plane: ControlPlane }>().plane;

/** Changes whenever something has happened to the cluster. Probes and backups do not change it. */
const signOf = ({ cluster, operations, machines }: ControlPlane): string =>
  JSON.stringify([
    [cluster.generation, cluster.state, cluster.pause, cluster.verdict.status],
    cluster.conditions.map(({ status, reason }) => [status, reason]),
    [...operations, ...machines].map(({ id, state }) => [id, state]),
  ]);

export function ControlPlaneFrame() {
  const { account: tenant = '', cluster = '' } = useParams();
  const { data: plane, error, refetch } = useQuery(controlPlaneQuery({ tenant, cluster }));
  useRefreshOn(
    plane && signOf(plane),
    [tenant, 'Timeline', cluster],
    readOnlyPatchesQuery({ tenant, cluster }).queryKey,
  );
  const { isOffered } = useOffered(PLATFORM);
  const status = error === null ? undefined : asProblem(error).status;
  useShowsError(status === 403 ? error : undefined);
  const back = (
    <>
      <Link to="/platform/clusters">Clusters</Link> / <Link to={`/platform/tenants/${tenant}`}>{tenant}</Link>
    </>
  );
  const support = (
    <Button component={Link} to={supportPath({ tenant, cluster })} variant="default">
      Open support session
    </Button>
  );
  if (status === 403 || status === 404) {
    return (
      <Page title={cluster} back={back}>
        {status === 404 ? (
          <Empty title={`Cluster ${cluster} not found`}>The tenant may have deleted it.</Empty>
        ) : (
          <Empty title="This control plane is not managed" action={support}>
            It runs on the tenant&apos;s own machines. Viewing it needs a support session and the
            tenant&apos;s consent.
          </Empty>
        )}
      </Page>
    );
  }
  const pause = plane?.cluster.pause;
  return (
    <Page
      key={`${tenant}/${cluster}`}
      title={cluster}
      back={back}
      lead={plane && <Lead found={plane.cluster} />}
      actions={
        plane && (
          <>
            <BundleButton of={{ tenant, cluster }} />
            {support}
            {pause === null && <PlaneButton plane={plane} action="pause" look="plain" />}
          </>
        )
      }
    >
      <ReadState of={{ data: plane, error, refetch }} rows={8} />
      {plane && plane.cluster.verdict.status !== 'available' && (
        <VerdictBanner verdict={plane.cluster.verdict} reader="operator" />
      )}
      {plane && pause && (
        <Notice tone="warn" action={<PlaneButton plane={plane} action="resume" />}>
          <strong>Reconciliation is paused</strong>
          <p>
            {pause.reason} <span className="q-dim">— {pause.by}, </span>
            <Age at={pause.at} ago />
          </p>
        </Notice>
      )}
      {plane && (
        <>
          <WaitingRestore context={{ tenant, cluster, found: plane.cluster }} />
          <PlaneWaysOut plane={plane} />
          {plane.explain.advice
            .filter(({ retryable }) => retryable)
            .map((advice) => (
              <AdviceNotice key={`${advice.on} ${advice.waitsFor}`} advice={advice} reader="operator">
                {advice.actor === 'platform' && <RetryButton plane={plane} />}
              </AdviceNotice>
            ))}
          <Tabs cluster={cluster} tabs={isOffered(['event', 'list']) ? TABS : WITHOUT_TIMELINE} />
          <Outlet
            context={{ ...({ tenant, cluster, found: plane.cluster } satisfies ClusterContext), plane }}
          />
        </>
      )}
    </Page>
  );
}
