import { z } from 'zod';
import { Count, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';

const Amount = z.number().min(0);

const ResourceView = z
  .strictObject({
    total: Amount,
    promised: Amount.describe(
      'What all users of the infrastructure have been given, whether they use it or not.',
    ),
    available: Amount.nullable().describe(
      'What new machines may still take; null if the sum is not limited.',
    ),
  })
  .meta({ id: 'CapacityResource' });

const RESOURCES = {
  memory: ResourceView.nullable().describe('In bytes. Each resource is null without a current report.'),
  cpus: ResourceView.nullable(),
  storage: ResourceView.nullable().describe('In bytes.'),
  addresses: ResourceView.nullable(),
};

const Placed = z
  .strictObject({ machines: Count, cpus: Amount, memoryBytes: Amount, diskBytes: Amount })
  .describe('The machines that Quorate has placed there.');

const Fits = Count.nullable().describe(
  'How many more fit, if nothing else is added. Null if no limit is known.',
);

const ProviderCapacityView = z
  .strictObject({
    name: z.string(),
    reportedAt: Time.nullable().describe('The time of its last report, which is current for five minutes.'),
    ...RESOURCES,
    placed: Placed,
    sharesWith: z.array(z.string()).describe('The providers that use the same hosts, storage or addresses.'),
    room: z
      .array(
        z.strictObject({
          kind: z.enum(['size', 'class']),
          name: z.string(),
          fits: Fits,
          spread: Count.nullable().describe(
            'How many of those fit with each machine in its own failure domain.',
          ),
        }),
      )
      .describe('For each of its offered classes, or else for each size. Empty without a current report.'),
    failureDomains: z.array(
      z.strictObject({
        name: z.string().nullable(),
        problem: z.string().nullable().describe('Why it takes no machine now.'),
        onlyClosed: z.boolean().describe('Its problem is the closure, and its agent reports no other.'),
        closure: z
          .strictObject({ by: z.string(), reason: z.string(), at: Time })
          .nullable()
          .describe('Set if an operator has closed it to new machines.'),
        ...RESOURCES,
        placed: Placed,
      }),
    ),
    warnings: z.array(z.string()).describe('One that lasts two minutes sends provider.lacks_capacity.'),
    notes: z.array(z.string()),
  })
  .meta({ id: 'ProviderCapacity' });
export type ProviderCapacity = z.output<typeof ProviderCapacityView>;

const FleetCapacityView = z
  .strictObject({
    sizes: z
      .array(z.strictObject({ name: z.string(), fits: Fits }))
      .describe('New control planes, on the providers that have an alias and a current report.'),
    unreported: z.array(z.string()).describe('The providers with an alias whose room is not counted.'),
    ...RESOURCES,
    providers: z.array(ProviderCapacityView),
  })
  .meta({ id: 'FleetCapacity' });
export type FleetCapacity = z.output<typeof FleetCapacityView>;

export const getFleetCapacity = declareRoute({
  id: 'getFleetCapacity',
  method: 'GET',
  path: 'fleet/capacity',
  tag: 'Fleet',
  summary: "Operators only: shows the room on the platform's providers",
  description: 'Hosts, storage and addresses that providers share are counted once.',
  access: { resource: 'fleet', verb: 'get' },
  response: FleetCapacityView,
});
