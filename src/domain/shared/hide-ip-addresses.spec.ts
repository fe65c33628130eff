import { hideIpAddresses } from './hide-ip-addresses';

it.each([
  'name="client-ca::kube-system::extension-apiserver-authentication::client-ca-file"',
  'name="serving-cert::/system/secrets/kubernetes/kube-apiserver/apiserver.crt"',
  'I1226 09:00:51.343722',
])('leaves %s unchanged', (text) => {
  expect(hideIpAddresses(text)).toBe(text);
});

it.each([
  ['dial 192.0.2.1:6443 failed', 'dial (address) failed'],
  ['dial [fd00::1]:6443 failed', 'dial (address) failed'],
  ['peer fdab::cafe left', 'peer (address) left'],
  ['peer_2001:db8::1x', 'peer_(address)x'],
])('turns "%s" into "%s"', (text, expected) => {
  expect(hideIpAddresses(text)).toBe(expected);
});
