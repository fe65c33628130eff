import { A_SPEC } from '../../../test/support/a-cluster';
import type { ClusterRow } from '../clusters/cluster-rows';
import { warnOfWebhooks } from './warn-of-holds';

const unsafe = {
  type: 'WebhooksSafe',
  status: 'False',
  reason: 'WebhookCanBlock',
  message: 'policy blocks drains',
};
const cluster = (...conditions: object[]) => ({ spec: A_SPEC, conditions }) as unknown as ClusterRow;
const UPGRADED = { ...A_SPEC, talosVersion: '1.14.2' };

test('the preview of an upgrade names a webhook that can block it', () => {
  expect(warnOfWebhooks(cluster(unsafe), UPGRADED)).toMatchObject([
    { code: 'WEBHOOK_CAN_BLOCK', reason: expect.stringContaining('policy blocks drains') },
  ]);
});

test.each([
  ['a change of labels', cluster(unsafe), { ...A_SPEC, labels: { team: 'a' } }],
  ['an upgrade without such a webhook', cluster(), UPGRADED],
  ['a new cluster', undefined, UPGRADED],
])('%s gets no warning of webhooks', (_, stored, spec) => {
  expect(warnOfWebhooks(stored, spec)).toEqual([]);
});
