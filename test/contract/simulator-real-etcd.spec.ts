/** The scenarios run on both etcd engines, which keeps the model true to etcd. */
import { expectMembershipChanges } from '../support/etcd-membership-scenario';
import { expectRecovery } from '../support/etcd-recovery-scenario';
import { requireEtcd } from './require-etcd';

requireEtcd();

test('real etcd: members join, restart and are replaced', () => expectMembershipChanges('real'));

test('real etcd: recovered data reaches members that join later', () => expectRecovery('real'));
