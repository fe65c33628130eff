/** Runs the simulator as a separate process, so that its machines outlive the server and agents. */
import { readOptions } from './read-options';
import { SimulatedDataCenter } from './simulated-data-center';

async function main(): Promise<void> {
  const dataCenter = new SimulatedDataCenter({
    ...readOptions(process.env),
    log: (line) => console.log(`${new Date().toISOString()} ${line}`),
    // `npm start` prints these notices on its terminal.
    notify: (notice) => console.log(JSON.stringify({ time: new Date(), notice })),
  });
  let stopping = false;
  const stop = (): void => {
    if (stopping) {
      return;
    }
    stopping = true;
    dataCenter.stop().then(
      () => process.exit(0),
      (error: unknown) => {
        console.error('simulator: could not stop cleanly:', error);
        process.exit(1);
      },
    );
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, stop);
  }
  if (process.channel !== undefined) {
    process.once('disconnect', stop);
  }
  await dataCenter.start();
  const { etcd, discoveryEndpoint, machines } = dataCenter.info();
  console.log(
    `simulator: ${dataCenter.url}, ${etcd} etcd, discovery ${discoveryEndpoint}, ${machines} machines (simulated)`,
  );
}

main().catch((error: unknown) => {
  console.error(`simulator: ${error instanceof Error ? error.message : String(error)}`);
  process.exit(1);
});
