import { changesNothing, isFromOlderServer } from './server-version';

const ID = { 'x-request-id': 'request-1' };

test.each([
  ['0.9.3', '0.10.0', true],
  ['0.10.0', '0.10.0', false],
  ['0.10.0', '0.9.3', false],
  ['0.10.0', '0.10.0-rc.1', false],
])('a server of %s is older than a console of %s: %s', (server, own, isOlder) => {
  const response = new Response(null, { headers: { ...ID, 'x-quorate-version': server } });
  expect(isFromOlderServer(response, own)).toBe(isOlder);
});

test.each([
  ["0.6.0's data", 200, ID, true],
  ["0.6.0's error for a newer route", 404, ID, true],
  ["a proxy's error", 502, ID, false],
  ['data whose headers a proxy has removed', 200, {}, false],
])(
  'without a version, %s (HTTP %i, headers %j) is from an older server: %s',
  (_, status, headers, isOlder) => {
    expect(isFromOlderServer(new Response(null, { status, headers }), '0.7.0')).toBe(isOlder);
  },
);

test.each([
  ['GET', 'clusters', true],
  ['POST', 'templates:preview', true],
  ['POST', 'clusters/shop/upgrade:plan', true],
  ['POST', 'clusters/shop:scale?dryRun=true', true],
  ['POST', 'clusters/shop:scale?dryRun=false', false],
  ['POST', 'templates:sync?previewToken=token', false],
  ['DELETE', 'clusters/shop', false],
])("an older server's response to %s %s can be discarded: %s", (method, path, expected) => {
  const request = new Request(`https://quorate.example/api/v1/tenants/acme/${path}`, { method });
  expect(changesNothing(request)).toBe(expected);
});
