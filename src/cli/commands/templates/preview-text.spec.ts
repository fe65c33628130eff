import type { SyncPreview } from '../../api/api-types';
import type { Terminal } from '../../terminal/terminal';
import { previewText } from './preview-text';

test.each([
  [[], ''],
  [[{ what: 'x is still wiped', destructive: true }], '\npending:\n  1. x is still wiped\n'],
])('the preview of an unchanged template with the consequences %j ends with %j', (consequences, end) => {
  const preview = { cluster: 'shop', action: 'none', consequences } as SyncPreview;
  expect(previewText(preview, { env: {}, stdoutIsTty: false } as Terminal).verbatim).toBe(
    `cluster shop already matches the template\n${end}`,
  );
});
