import { Reader } from '../../sdk/agent-settings';
import { readProxmoxOptions } from './proxmox-options';

const VALID = {
  PROXMOX_URL: 'https://pve1.example:8006, https://pve2.example:8006/',
  PROXMOX_TOKEN: 'quorate@pve!agent=0f1e2d3c-0000-4000-8000-000000000000',
  PROXMOX_ADDRESSES: '10.0.0.254-10.0.1.1/16',
  PROXMOX_GATEWAY: '10.0.0.1',
};

it('a range across an octet gives each of its addresses, with the gateway as the default resolver', () => {
  const reader = new Reader(VALID);
  expect(readProxmoxOptions(reader, 'https://factory.example/')).toMatchObject({
    range: { addresses: ['10.0.0.254', '10.0.0.255', '10.0.1.0', '10.0.1.1'], prefixLength: 16 },
    nameservers: ['10.0.0.1'],
    imageFactory: 'https://factory.example',
  });
  expect(reader.problems).toEqual([]);
});

it.each([
  ['PROXMOX_URL', 'http://pve1.example:8006'],
  ['PROXMOX_URL', 'https://pve1.example:8006/api2/json'],
  ['PROXMOX_TOKEN', 'only-the-secret'],
  ['PROXMOX_FINGERPRINT', 'AB:CD'],
  ['PROXMOX_ADDRESSES', '10.0.0.0/24'],
  ['PROXMOX_ADDRESSES', '10.0.0.9-10.0.0.8/24'],
  ['PROXMOX_ADDRESSES', '10.0.0.200-10.0.0.255/24'],
  ['PROXMOX_ADDRESSES', '10.0.1.0-10.0.5.0/16'],
  ['PROXMOX_GATEWAY', '10.1.0.1'],
  ['PROXMOX_GATEWAY', '10.0.1.0'],
  ['PROXMOX_BRIDGE', 'vmbr0,firewall=0'],
  ['PROXMOX_VLAN', '4095'],
  ['PROXMOX_FIRST_VM_ID', '99'],
  ['PROXMOX_SERVICE_CIDRS', 'fd00::/8'],
  ['PROXMOX_DISK_OVERCOMMIT', '0'],
  ['PROXMOX_WORKER_STORAGE', 'a:b'],
  ['PROXMOX_ZEROED_STORAGES', '*'],
  ['PROXMOX_WORKER_DISK_RATE', '100M'],
  ['PROXMOX_WORKER_DISK_IOPS', '-1'],
  ['PROXMOX_WORKER_NETWORK_RATE', '1,firewall=0'],
  ['PROXMOX_MEMORY_RESERVE', '16'],
  ['PROXMOX_CPU_TYPE', 'host,flags=+aes'],
])('%s=%s is one problem, which names the variable', (key, value) => {
  const reader = new Reader({ ...VALID, [key]: value });
  readProxmoxOptions(reader, '');
  expect(reader.problems).toEqual([expect.stringContaining(`${key} must be`)]);
});

it.each([
  ['10.0.2.1-10.0.2.2', 0],
  ['10.0.2.1-10.0.2.2/16', 0],
  ['10.0.2.1-10.0.2.2/24', 1],
  ['10.0.1.1-10.0.1.9', 1],
  ['10.0.0.1-10.0.0.9', 1],
  ['10.0.0.50-10.0.0.59', 1],
  ['10.1.0.1-10.1.0.9', 1],
  ['10.0.255.250-10.0.255.255', 1],
  ['10.0.2.0/28', 1],
])('the service addresses %s give %i problems', (value, count) => {
  const others = { PROXMOX_NAMESERVERS: '10.0.0.53', PROXMOX_SERVICE_CIDRS: '10.0.0.0/8' };
  const reader = new Reader({ ...VALID, ...others, PROXMOX_SERVICE_ADDRESSES: value });
  readProxmoxOptions(reader, '');
  expect(reader.problems).toEqual(
    Array(count).fill(expect.stringContaining('PROXMOX_SERVICE_ADDRESSES must be')),
  );
});
