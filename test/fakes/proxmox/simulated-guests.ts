/** Runs each Talos VM as a simulated machine. */
import { parseAllDocuments } from 'yaml';
import { ControlApiClient } from '../../../src/agent/providers/simulated/control-api-client';
import { linkKernelArgs } from '../../../src/domain/link/join-configuration';
import type { PutMachineBody } from '../../../src/simulator/control-api/control-api-types';
import { uuidOf, type FakeVm, type Guests, type Iso } from './cluster';
import { readDrives } from './read-drives';

const NEVER = new AbortController().signal;

export class SimulatedGuests implements Guests {
  private readonly api: ControlApiClient;

  constructor(url: string, token: string) {
    this.api = new ControlApiClient(url, token);
  }

  async start(vm: FakeVm, drives: readonly Iso[]): Promise<void> {
    const talos = readDrives(drives);
    // A machine that exists takes only the new join configuration.
    if (talos !== undefined) {
      const { files, ...image } = talos;
      const machine: PutMachineBody = {
        ...image,
        machineId: uuidOf(vm),
        site: 'proxmox',
        cpus: Number(vm.config['cores']),
        memoryBytes: Number(vm.config['memory']) * 2 ** 20,
        kernelArgs: kernelArgsOf(files['user-data'] ?? ''),
      };
      await this.api.expect('PUT', pathOf(vm), NEVER, machine);
    }
    await this.api.call('POST', `${pathOf(vm)}/power`, NEVER, { action: 'on' });
  }

  async stop(vm: FakeVm): Promise<void> {
    await this.api.call('POST', `${pathOf(vm)}/power`, NEVER, { action: 'off' });
  }

  async destroy(vm: FakeVm): Promise<void> {
    await this.api.call('DELETE', pathOf(vm), NEVER);
  }
}

const pathOf = (vm: FakeVm): string => `/machines/vm-${uuidOf(vm)}`;

/** A simulated machine takes its join configuration only as kernel arguments. */
function kernelArgsOf(userData: string): string[] {
  const documents = parseAllDocuments(userData).map((document) => document.toJS() as Record<string, string>);
  const apiUrl = documents.find(({ kind }) => kind === 'SideroLinkConfig')?.['apiUrl'];
  const root = documents.find(({ kind }) => kind === 'TrustedRootsConfig')?.['certificates'];
  return apiUrl === undefined ? [] : linkKernelArgs(apiUrl, root?.trim());
}
