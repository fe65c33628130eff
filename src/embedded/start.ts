/** `quorate start` and `npm start`. See docs/how-to/install.md. */
import { log, logFailure } from './messages';
import { dataDirectory } from './paths';
import { readPorts } from './ports';
import { Supervisor } from './supervisor/supervisor';

async function run(supervisor: Supervisor): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      // Ctrl-C arrives twice: from the terminal, and forwarded by npm.
      if (!supervisor.isStopping) {
        log('stopping ...');
      }
      void supervisor.stop().then(() => process.exit(0));
    });
  }
  try {
    await supervisor.start();
  } catch (error) {
    // After a signal, the signal handler exits the process.
    if (!supervisor.isStopping) {
      await supervisor.stop();
      throw error;
    }
  }
}

/** Resolves when the installation is ready, which then runs until a signal. Data defaults to `parent`/.data. */
export async function start(parent: string): Promise<void> {
  try {
    await run(new Supervisor(dataDirectory(parent), readPorts(process.env)));
  } catch (error) {
    logFailure(error);
    process.exit(1);
  }
}
