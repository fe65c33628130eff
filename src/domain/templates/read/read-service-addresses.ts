import type { ClusterFeatures } from '../../clusters/cluster-spec';
import { MAX_SERVICE_ADDRESSES } from '../../service-addresses/address-range';
import type { Fields } from '../../yaml/fields';
import type { TemplateContext } from '../template-context';

const KEY = 'serviceAddresses';

export function readServiceAddresses(
  features: Fields | undefined,
  { managed }: TemplateContext,
): Pick<ClusterFeatures, 'serviceAddresses'> {
  const text = features?.text(KEY);
  if (features === undefined || text === undefined || text === '0') {
    return {};
  }
  if (!/^[1-9]\d{0,3}$/.test(text) || Number(text) > MAX_SERVICE_ADDRESSES) {
    const reason = `${KEY} must be a number from 0 to ${MAX_SERVICE_ADDRESSES}, not "${text.slice(0, 40)}".`;
    features.refuse(KEY, 'SERVICE_ADDRESS_COUNT', reason, 'Write how many you need. Quorate chooses them.');
    return {};
  }
  if (!managed) {
    const remedy = "Remove it, and give your load balancer free addresses of your machines' network.";
    features.refuse(
      KEY,
      'SERVICE_ADDRESSES_UNMANAGED',
      'Service addresses require a managed control plane.',
      remedy,
    );
    return {};
  }
  return { serviceAddresses: Number(text) };
}
