// A PostgreSQL in argv[2], for a test that changes server settings. Sends its URL, and stops when the test disconnects.
import { startPostgres } from '../../dist/embedded/database/postgres.js';

const postgres = await startPostgres({ dir: process.argv[2], flags: ['-c', 'fsync=off'] });
process.once('disconnect', () => void postgres.stop());
process.send(postgres.url());
