import { discoveryRecordChecks } from './check-discovery-record';

const VALUES = { EMBEDDED_DISCOVERY_URL: 'https://discovery.example.com/', CLUSTER_DOMAIN: 'example.com' };

test.each([
  ['only the wildcard record', '192.0.2.1', expect.stringContaining('a DNS record of its own')],
  ['a record of its own', '192.0.2.2', undefined],
])('a discovery name with %s is judged by its address', async (_, address, warning) => {
  const resolve = async (host: string): Promise<object> => ({
    address: host === 'discovery.example.com' ? address : '192.0.2.1',
  });
  const [check] = discoveryRecordChecks(VALUES, resolve);
  expect([check?.name, await check?.run()]).toEqual(['discovery', warning]);
});
