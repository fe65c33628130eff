import { Link } from 'react-router';
import type { ClusterRef } from '../api/cluster';

/** The operator's page for a cluster. */
export const planePath = ({ tenant, cluster }: ClusterRef): string =>
  `/platform/clusters/${tenant}/${cluster}`;

/** The tenant's page, with the form for a support session on the cluster filled in. */
export const supportPath = ({ tenant, cluster }: ClusterRef): string =>
  `/platform/tenants/${tenant}?cluster=${cluster}`;

export const ClusterLink = (ref: ClusterRef) => (
  <Link to={planePath(ref)} title={`${ref.tenant} / ${ref.cluster}`}>
    {ref.tenant} / {ref.cluster}
  </Link>
);
