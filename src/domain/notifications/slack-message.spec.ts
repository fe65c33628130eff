import type { Notification } from './notification';
import { slackMessage } from './slack-message';

const DOWN: Notification = {
  type: 'cluster.down',
  timestamp: '2026-12-01T10:00:00.000Z',
  data: { tenant: 'acme', cluster: 'shop', summary: 'Cluster acme/shop is down', detail: null },
};

test.each([
  ['10:00:29', 'Cluster acme/shop is down'],
  ['10:00:30', 'Cluster acme/shop is down (delayed message from 2026-12-01T10:00:00Z)'],
])('an event of 10:00:00 that is sent at %s reads "%s"', (time, text) => {
  expect(slackMessage(DOWN, new Date(`2026-12-01T${time}Z`))).toMatchObject({
    text,
    blocks: [{ text: { text } }],
  });
});
