/** `upgradeOrder` of the Cluster document. */
import type { ClusterSpec } from '../../clusters/cluster-spec';
import type { Fields } from '../../yaml/fields';

export function readUpgradeOrder(cluster: Fields): Pick<ClusterSpec, 'upgradeOrder'> {
  const order = cluster.text('upgradeOrder');
  if (order === 'early' || order === 'late') {
    return { upgradeOrder: order };
  }
  if (order !== undefined && order !== 'normal') {
    const reason = `Unknown upgrade order "${order.slice(0, 40)}".`;
    cluster.refuse('upgradeOrder', 'UPGRADE_ORDER_UNKNOWN', reason, 'Use early, normal or late.');
  }
  return {};
}
