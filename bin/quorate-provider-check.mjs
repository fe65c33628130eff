#!/usr/bin/env node
import { load } from '../tools/load.mjs';

load('agent/check/main.js');
