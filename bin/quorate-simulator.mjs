#!/usr/bin/env node
import { load } from '../tools/load.mjs';

await load('embedded/simulator-command.js').runSimulatorCommand(process.argv.slice(2));
