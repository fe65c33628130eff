/** Rendered configs against the rules of the product and of the simulator. test/contract asks talosctl. */
import { validateMachineConfig } from '../../src/domain/machine-config/validate/validate-machine-config';
import { checkConfig } from '../../src/simulator/config/validate-config';
import { describeRenderedConfigs, minorOf } from './rendered-configs';

describeRenderedConfigs((yaml, talosVersion) => {
  expect(validateMachineConfig(yaml, talosVersion)).toEqual([]);
  expect(() => checkConfig(yaml, minorOf(talosVersion))).not.toThrow();
});
