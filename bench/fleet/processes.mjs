// The child processes of one benchmark, grouped for accounting.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import path from 'node:path';
import { cpuMs, memoryMb, sum } from './usage.mjs';

const STOP_MS = 20_000;
const isRunning = ({ child }) => child.exitCode === null && child.signalCode === null;

export class Processes {
  #all = [];

  /** @param {{ cwd: string, logs: string }} place */
  constructor(place) {
    this.place = place;
  }

  /** @param {{ name: string, group: string, command: string[], env?: object }} spec */
  start(spec) {
    const [program, ...args] = spec.command;
    const log = openSync(path.join(this.place.logs, `${spec.name}.log`), 'a');
    // With an IPC channel, Quorate's processes exit when the benchmark does.
    const stdio = ['ignore', log, log, 'ipc'];
    const child = spawn(program, args, { cwd: this.place.cwd, env: { ...process.env, ...spec.env }, stdio });
    child.on('error', ({ message }) => console.error(`${spec.name}: ${message}`));
    closeSync(log);
    this.#all.push({ spec, child });
  }

  /** Sends SIGKILL and starts a replacement. @param {string} name */
  async crash(name) {
    const victim = this.#all.findLast(({ spec }) => spec.name === name);
    victim.finalCpuMs = cpuMs(victim.child.pid);
    victim.child.kill('SIGKILL');
    await once(victim.child, 'exit');
    this.start(victim.spec);
  }

  /** @throws if a process has exited by itself */
  assertRunning() {
    const dead = this.#all.find((one) => !isRunning(one) && one.finalCpuMs === undefined);
    if (dead !== undefined) throw new Error(`${dead.spec.name} has exited`);
  }

  /** @type {(group: string) => number} */
  cpuMs(group) {
    return sum(this.#of(group).map(({ child, finalCpuMs }) => finalCpuMs ?? cpuMs(child.pid)));
  }

  /** @type {(group: string) => number} */
  memoryMb(group) {
    return sum(
      this.#of(group)
        .filter(isRunning)
        .map(({ child }) => memoryMb(child.pid)),
    );
  }

  #of(group) {
    return this.#all.filter(({ spec }) => spec.group === group);
  }

  async stop() {
    for (const one of this.#all.toReversed()) {
      if (!isRunning(one)) continue;
      one.finalCpuMs = cpuMs(one.child.pid);
      const force = setTimeout(() => one.child.kill('SIGKILL'), STOP_MS);
      one.child.kill('SIGTERM');
      await once(one.child, 'exit');
      clearTimeout(force);
    }
  }
}
