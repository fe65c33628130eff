#!/usr/bin/env node
import { load } from '../tools/load.mjs';

load('cli/main.js');
