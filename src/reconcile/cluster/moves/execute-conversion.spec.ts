import { A_SPEC } from '../../../../test/support/a-cluster';
import { clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { step } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';
import type { StepTools } from '../step-tools';
import type { EventDraft } from '../../../domain/shared/event-draft';

async function eventsOf(isComplete: boolean, talosVersion: string): Promise<EventDraft[]> {
  const events: EventDraft[] = [];
  const tools: StepTools = stepTools({
    store: {
      withEvent: (event) => {
        events.push(event);
        return tools.store;
      },
      endConversion: async () => undefined,
    },
  });
  const rows = clusterRows({ cluster: { name: 'shop', spec: { ...A_SPEC, talosVersion } } });
  await executeStep(tools, step('EndConversion', 'shop', '', { isComplete }), rows, {} as Lease);
  return events;
}

test.each([
  ['1.14.7', /those, run: quorate cluster rotate-ca shop --replace-signing-key/],
  ['1.13.9', /upgrade shop to Talos 1.14 and run: quorate cluster rotate-ca shop --replace-signing-key/],
])('a complete conversion on Talos %s tells the tenant how to replace the keys', async (version, advice) => {
  expect(await eventsOf(true, version)).toEqual([
    { type: 'Warning', reason: 'KeysExposed', message: expect.stringMatching(advice) },
  ]);
});

test('a conversion that was taken back advises no rotation, because the machines are still exposed', async () => {
  expect(await eventsOf(false, '1.14.7')).toEqual([]);
});
