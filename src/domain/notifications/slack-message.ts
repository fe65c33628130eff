import type { Notification } from './notification';

/** Slack starts every mention and link with `<`, and reads only these three entities. */
const escape = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

const plainSection = (text: string): object => ({
  type: 'section',
  text: { type: 'plain_text', text: escape(text), emoji: false },
});

/** The detail can quote users, so it goes only into a plain-text block. `text` is the fallback, which Slack parses. */
export function slackMessage({ data: { summary, detail } }: Notification): object {
  return {
    text: escape(summary),
    mrkdwn: false,
    blocks: (detail ? [summary, detail] : [summary]).map(plainSection),
  };
}
