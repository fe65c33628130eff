// The link role with real WireGuard: a stream through the dialer, and memory per peer. Runs in its own namespaces.
import { execFileSync } from 'node:child_process';
import { report } from './measure.mjs';

export const SMOKE = { peers: 5, streamMib: 1, settleMs: 0 };

export function run({ peers = 1000, streamMib = 128, settleMs = 10_000 } = {}) {
  if (process.platform !== 'linux' || process.getuid() !== 0) {
    return [report('skipped', 'needs root on Linux, with wireguard-go, wg and nft')];
  }
  const isolated = ['--net', '--pid', '--mount-proc', '--fork', '--kill-child'];
  const script = `${import.meta.dirname}/link-measure.mjs`;
  return JSON.parse(
    execFileSync(
      'unshare',
      [...isolated, process.execPath, script, JSON.stringify({ peers, streamMib, settleMs })],
      {
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    ),
  );
}
