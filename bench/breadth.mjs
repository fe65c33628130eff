// Times every read of the API, the CLI's lists and the console's main pages on a small installation and on one that is
// three years old, and then large writes. Each figure has the longest stall of another tenant's request.
//   BENCH_SHAPE  `wide` spreads the same amount of data evenly over many small tenants and clusters
import { timeCommands, timePages } from './breadth/clients.mjs';
import { age, settle } from './breadth/old-installation.mjs';
import { timePlatformBackup } from './breadth/platform-backup.mjs';
import { timeLongJobs, timeReads } from './breadth/reads.mjs';
import { seed } from './breadth/small-installation.mjs';
import { timeWrites } from './breadth/writes.mjs';
import { withStack } from './fleet/stack.mjs';

/** `own` counts what the measured tenant has, and `rows` multiplies the lengths of all histories. */
const SHAPES = {
  deep: { clusters: 3_000, tenants: 300, own: { clusters: 500, workers: 500, audit: 1_000_000 }, rows: 1 },
  wide: { clusters: 3_000, tenants: 1_400, own: { clusters: 150, workers: 120, audit: 300_000 }, rows: 1 },
};

export const SMOKE = {
  shape: { clusters: 4, tenants: 2, own: { clusters: 2, workers: 4, audit: 20 }, rows: 0.0001 },
  rounds: 1,
  writeSizes: ['usual'],
};

export function run(
  {
    shape = SHAPES[process.env.BENCH_SHAPE ?? 'deep'],
    rounds = 5,
    writeSizes = ['usual', 'tenfold', 'limit', 'beyond'],
  } = {},
  print,
) {
  if (shape === undefined) throw new Error(`BENCH_SHAPE is one of ${Object.keys(SHAPES).join(', ')}.`);
  return withStack(
    { settings: { TENANT_PROVIDERS: true, TENANT_BUCKET_NETWORKS: '127.0.0.1/32' } },
    async (stack) => {
      const seeded = await seed(stack);
      await stack.processes.stop();
      await settle(stack);
      await stack.query('CREATE DATABASE small TEMPLATE postgres');
      await age(stack, seeded, shape);
      const servers = { small: await stack.startApi('small'), large: await stack.startApi('postgres') };
      print(await timeReads(servers, seeded, rounds));
      print(await timeLongJobs(servers.large, seeded));
      print(await timeCommands(servers, seeded));
      print(await timePages(servers, seeded));
      print(await timePlatformBackup(stack));
      return timeWrites(servers.large, seeded, writeSizes);
    },
  );
}
