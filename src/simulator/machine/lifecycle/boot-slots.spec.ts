import type { MachineRecord } from '../machine-record';
import { bootDefaultSlot, flipDefaultSlot, installToOtherSlot } from './boot-slots';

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

test.each([
  ['has booted', 1, '1.13.7'],
  ['has booted', 2, '1.13.8'],
  ['awaits its reboot', 1, '1.13.7'],
  ['awaits its reboot', 2, '1.13.8'],
])('after an upgrade from 1.13.7 that %s, %i rollbacks in one boot start %s', (stage, calls, booted) => {
  const record = { installedVersion: '1.13.7' } as MachineRecord;
  const fault = { kind: 'none' } as const;
  const machine = { record, fault, save: (): void => undefined, log: (): void => undefined };
  installToOtherSlot(machine, { version: '1.13.8', schematic: '' });
  if (stage === 'has booted') {
    bootDefaultSlot(machine);
  }
  expect(Array.from({ length: calls }, () => flipDefaultSlot(machine))).not.toContain(false);
  bootDefaultSlot(machine);
  expect(record.installedVersion).toBe(booted);
});
