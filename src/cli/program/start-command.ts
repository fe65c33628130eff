import type { Command } from 'commander';
import { usageError } from '../cli-error';
import { loadEmbedded } from '../package-files';
import { leaf } from './declare-leaf';

const ENVIRONMENT = `
Environment:
  QUORATE_DATA_DIR      data directory (default ./.data)
  QUORATE_PORT          HTTP port (default 8080); the other ports follow it
  AGENT_PROVIDER        libvirt (experimental) uses real VMs on this host
  SIMULATOR_KUBERNETES  simulated skips real control planes and their downloads
`;

export function declareStartCommand(program: Command): void {
  leaf(program, {
    usage: 'start',
    about: 'Run Quorate on this host, with embedded PostgreSQL and simulated machines',
    examples: ['quorate start', 'QUORATE_PORT=9000 quorate start'],
    local: 'no-output',
    run:
      () =>
      ({ terminal }) => {
        // The data directory lock identifies its holder by this title.
        process.title = 'quorate start';
        const embedded = loadEmbedded();
        if (embedded === undefined) {
          throw usageError(
            'this copy of the CLI contains no server',
            'run npm start in a checkout of Quorate',
          );
        }
        return embedded.start(terminal.cwd);
      },
  }).addHelpText('after', ENVIRONMENT);
}
