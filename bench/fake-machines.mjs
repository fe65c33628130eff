// Child of the benchmarks of idle clusters and backups: one Talos API that is always healthy, in a process of its own.
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
require('../test/support/typescript.cjs').readTypeScript();
const { resourceOf, startFakeTalos } = require('../test/fakes/talos-server.ts');

process.once('message', async ({ snapshot = [], ...osCa }) => {
  const healthy = resourceOf('stage: running\nstatus:\n  ready: true\n  unmetConditions: []\n');
  const { endpoint } = await startFakeTalos({
    osCa,
    answers: {
      'MachineStatuses.runtime.talos.dev': healthy,
      'StaticPodStatuses.kubernetes.talos.dev': resourceOf('phase: Running'),
      etcdSnapshot: snapshot.map((bytes) => ({ bytes })),
      etcdAlarmList: { messages: [] },
    },
  });
  process.send(endpoint);
});
