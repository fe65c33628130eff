#!/usr/bin/env node
import { load } from '../tools/load.mjs';

// Without a configured database, the target is the embedded installation.
if (process.env.DATABASE_SYSTEM_URL === undefined && process.env.DATABASE_SYSTEM_URL_FILE === undefined) {
  process.exitCode = await load('embedded/admin.js').runAdmin(process.argv.slice(2));
} else {
  load('app/admin/main.js');
}
