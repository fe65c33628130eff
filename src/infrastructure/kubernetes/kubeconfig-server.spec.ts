import { kubeconfigServer } from './kubeconfig-server';

const RECORDS: Record<string, string[]> = {
  'kube.example.test': ['192.0.2.1', '192.0.2.2'],
  'access-a.public.test': ['192.0.2.2'],
  'access-a.internal.test': ['10.0.0.1'],
};
const resolve = async (host: string): Promise<{ address: string }[]> =>
  RECORDS[host]?.map((address) => ({ address })) ?? Promise.reject(new Error('ENOTFOUND'));

test.each([
  ['kube.example.test:8443', 'access-a.public.test', 'https://access-a.public.test:8443'],
  ['kube.example.test:8443', 'access-a.internal.test', 'https://kube.example.test:8443'],
  ['kube.example.test:8443', 'access-a.missing.test', 'https://kube.example.test:8443'],
  ['192.0.2.2:8443', 'access-a.public.test', 'https://192.0.2.2:8443'],
  ['[2001:db8::1]:8443', 'access-a.public.test', 'https://[2001:db8::1]:8443'],
])('the gateway %s and the name %s give %s', async (gateway, name, expected) => {
  expect(await kubeconfigServer(gateway, name, resolve)).toBe(expected);
});
