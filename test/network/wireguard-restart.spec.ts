import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { HostWireGuard } from '../../src/infrastructure/wireguard/host-wireguard';
import { WireGuardGo } from '../../src/platform/network/wireguard-go';
import { requireSandbox } from './support/hosts';

const PORT = 5180;

beforeAll(requireSandbox);

// Repeated, because a race over the socket affects only a few starts in a hundred.
test('the interface starts over the control socket of a killed wireguard-go', async () => {
  for (let round = 0; round < 100; round++) {
    const killed = new WireGuardGo(`quorate${PORT}`);
    await killed.ready();
    await killed.process.stop('kill');
    expect(existsSync(`/var/run/wireguard/quorate${PORT}.sock`)).toBe(true);

    const device = new HostWireGuard(
      { wireGuard: PORT, provision: { host: '0.0.0.0', port: 5190 } },
      () => undefined,
    );
    await expect(device.start(randomBytes(32).toString('base64'))).resolves.toHaveLength(44);
    await device.stop();
  }
}, 300_000);
