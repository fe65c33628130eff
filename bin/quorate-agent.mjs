#!/usr/bin/env node
import { load } from '../tools/load.mjs';

load('agent/main.js');
