import { formatTime } from '../shared/format-time';
import type { Notification } from './notification';
import { ORDER_WAIT_MS } from './retry-schedule';

/** Slack starts every mention and link with `<`, and reads only these three entities. */
const escape = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

const plainSection = (text: string): object => ({
  type: 'section',
  text: { type: 'plain_text', text: escape(text), emoji: false },
});

/** The detail can quote users, so it goes only into a plain-text block. `text` is the fallback, which Slack parses. */
export function slackMessage({ timestamp, data: { summary, detail } }: Notification, now: Date): object {
  const at = new Date(timestamp);
  // Slack shows only the time of arrival, and a message of this age may have been overtaken.
  const isLate = now.getTime() - at.getTime() >= ORDER_WAIT_MS;
  const headline = isLate ? `${summary} (delayed message from ${formatTime(at)})` : summary;
  return {
    text: escape(headline),
    mrkdwn: false,
    blocks: (detail ? [headline, detail] : [headline]).map(plainSection),
  };
}
