import type { MachineRecord } from '../machine-record';
import { bootDefaultSlot, installToOtherSlot } from './boot-slots';

test.each([
  [['1.13.8'], 'none', '1.13.8'],
  [['1.13.8'], 'roll-back', '1.13.7'],
  [['1.13.8', '1.13.9'], 'none', '1.13.9'],
  [['1.13.8', '1.13.9'], 'roll-back', '1.13.8'],
] as const)(
  'Talos 1.13.7 that installs %j and reboots with the fault %s starts %s',
  (versions, kind, booted) => {
    const record = { installedVersion: '1.13.7' } as MachineRecord;
    const machine = { record, fault: { kind }, save: (): void => undefined, log: (): void => undefined };
    versions.forEach((version) => installToOtherSlot(machine, { version, schematic: '' }));
    bootDefaultSlot(machine);
    expect(record.installedVersion).toBe(booted);
  },
);
