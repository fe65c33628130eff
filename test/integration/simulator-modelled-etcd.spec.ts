/** The scenarios run on both etcd engines, which keeps the model true to etcd. */
import { expectMembershipChanges } from '../support/etcd-membership-scenario';
import { expectRecovery } from '../support/etcd-recovery-scenario';

test('modelled etcd: members join, restart and are replaced', () => expectMembershipChanges('modelled'));

test('modelled etcd: recovered data reaches members that join later', () => expectRecovery('modelled'));
