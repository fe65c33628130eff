import { redactText } from './redact-text';

const SECRET = 's3cr3tValue0123456789abcdef';

test.each([
  `POST https://root:${SECRET}@pve.example.com/api2 failed`,
  `401 for Authorization: PVEAPIToken=quorate@pve!agent=${SECRET}`,
  `401 for Authorization: Bearer ${SECRET}`,
  `create failed: password: ${SECRET}`,
  `create failed: {"apiKey":"${SECRET}","name":"vm"}`,
  `exit 1: tool --token ${SECRET} --name vm`,
  `bad setting HCLOUD_TOKEN=${SECRET}`,
  `bad argument siderolink.api=https://link.example.com?jointoken=${SECRET}`,
  `refused qt_${SECRET}`,
  `refused eyJhbGciOiJIUzI1NiJ9.${SECRET}.signature`,
  `bad key -----BEGIN EC PRIVATE KEY-----\n${SECRET}\n-----END EC PRIVATE KEY----- in the file`,
  `cut short: -----BEGIN PRIVATE KEY----- ${SECRET}`,
])('the secret in "%s" is removed', (message) => {
  expect(redactText(message)).not.toContain(SECRET);
});

test.each([
  'NO_CAPACITY: no host has 4 GiB of free memory',
  'POST https://pve.example.com:8006/api2/json/nodes failed: 500 storage "local" is full',
  'the token has expired',
])('"%s" stays as it is', (message) => {
  expect(redactText(message)).toBe(message);
});
