import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The names of the starter templates in `templates`, without its example repository. */
export const STARTER_FILES = readdirSync(join(__dirname, '../../templates')).filter((file) =>
  file.endsWith('.yaml'),
);
