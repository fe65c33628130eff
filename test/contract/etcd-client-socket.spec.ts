/** A web page can send requests to any loopback port, so the simulator's etcd serves its API on none. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { socketDirectory } from '../../src/simulator/etcd/client-socket';
import { RealEtcd } from '../../src/simulator/etcd/real-etcd';
import { freePort } from '../support/free-port';
import { temporaryDirectory } from '../support/simulated-cloud';
import { requireEtcd } from './require-etcd';

test("a web page's write reaches etcd through none of its ports", async () => {
  const { dir, remove } = temporaryDirectory();
  const engine = new RealEtcd(requireEtcd());
  const clientPort = await freePort();
  const peerPort = await freePort();
  try {
    const member = await engine.bootstrap({
      name: 'one',
      dataDir: path.join(dir, 'data'),
      clientPort,
      peerPort,
    });
    await member.store.put('/kept', 'mine');
    const body = JSON.stringify({ key: btoa('/kept'), value: btoa('theirs') });
    const write = (port: number): Promise<number | string> =>
      fetch(`http://127.0.0.1:${port}/v3/kv/put`, {
        method: 'POST',
        headers: { origin: 'https://pages.example' },
        body,
      }).then(
        ({ status }) => status,
        () => 'refused',
      );
    expect([await write(clientPort), await write(peerPort)]).toEqual(['refused', 404]);
    expect(statSync(socketDirectory()).mode & 0o777).toBe(0o700);
  } finally {
    await engine.close();
    remove();
  }
});
