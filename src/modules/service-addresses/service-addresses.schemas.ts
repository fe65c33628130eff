import { z } from 'zod';
import { Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';

const ServiceAddressesView = z
  .strictObject({
    items: z
      .array(
        z.strictObject({
          address: z.string(),
          state: z.enum(['Pending', 'Active']).describe("Pending until the provider's firewalls have it."),
          assignedAt: Time,
        }),
      )
      .describe('Oldest first.'),
    pools: z.array(z.string()).describe('The pools whose workers can announce them.'),
    metallb: z
      .string()
      .nullable()
      .describe(
        "MetalLB's IPAddressPool and L2Advertisement, as YAML. Null without an address or such a pool.",
      ),
    notice: z
      .string()
      .nullable()
      .describe("The operator's note about service addresses on this installation."),
  })
  .meta({ id: 'ServiceAddresses' });
export type ServiceAddresses = z.output<typeof ServiceAddressesView>;

export const getServiceAddresses = declareRoute({
  id: 'getServiceAddresses',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/service-addresses',
  tag: 'Clusters',
  summary: "Lists a cluster's service addresses, with the MetalLB objects that announce them",
  access: { resource: 'template', verb: 'status' },
  params: ClusterParams,
  response: ServiceAddressesView,
});
