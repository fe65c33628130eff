import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import { HOUR_MS } from '../../shared/units';
import type { MachineView } from '../model/cluster-snapshot';
import { adviseOnLoss } from './stuck-advice';
import { adviseOnQuorumLoss } from './verdict/advise';

const lost = (machine: Partial<MachineView>) =>
  aCluster(1)
    .at(later(HOUR_MS))
    .with({ bootstrappedAt: T0, wasReady: true, backup: { failures: 0, newest: { id: 'b', takenAt: T0 } } })
    .machine('a', 'down', machine)
    .build();

test('a silent machine whose provider has no power operations is to be started before a restore', () => {
  const { action, operatorAction } = adviseOnLoss(lost({}));
  expect(action).toMatch(/^First ask a platform operator to start .* To restore/);
  expect(operatorAction).toMatch(/^If a VM is only stopped, first start it/);
  expect(adviseOnQuorumLoss(lost({})).next).toMatch(/^First ask a platform operator to start .* Restore/);
});

test('a silent machine whose provider has power operations gets no advice to start it by hand', () => {
  expect(adviseOnLoss(lost({ power: {} })).action).toMatch(/^To restore/);
});
