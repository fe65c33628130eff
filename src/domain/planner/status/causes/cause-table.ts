/** The one table of the causes of waits. `explain`, `stuck`, the notifications and the manual are views of it. */
import type { Wait } from '../../model/wait';
import type { CauseRules, CauseRule } from './cause-rule';
import { SUPPLY_CAUSES } from './supply-causes';
import { REMOVAL_CAUSES } from './removal-causes';
import { ETCD_CAUSES } from './etcd-causes';
import { RESTORE_CAUSES } from './restore-causes';
import { ADDON_CAUSES } from './addon-causes';
import { CONFIG_CAUSES } from './config-causes';
import { ROTATION_CAUSES } from './rotation-causes';
import { RENEWAL_CAUSES } from './renewal-causes';
import { HALT_CAUSES } from './halt-causes';
import { UPGRADE_CAUSES } from './upgrade-causes';
import { MACHINE_CAUSES } from './machine-causes';
import { REPAIR_CAUSES } from './repair-causes';
import { CONDITION_CAUSES } from './condition-causes';

export const WAIT_CAUSES: CauseRules<Wait> = {
  ...SUPPLY_CAUSES,
  ...REMOVAL_CAUSES,
  ...ETCD_CAUSES,
  ...RESTORE_CAUSES,
  ...CONFIG_CAUSES,
  ...ROTATION_CAUSES,
  ...ADDON_CAUSES,
  ...UPGRADE_CAUSES,
  ...RENEWAL_CAUSES,
  ...HALT_CAUSES,
  ...MACHINE_CAUSES,
  ...REPAIR_CAUSES,
  ...CONDITION_CAUSES,
};

/** The compiler cannot tell that a row is only ever given waits of its own cause. */
export const ruleOf = ({ cause }: Pick<Wait, 'cause'>): CauseRule => WAIT_CAUSES[cause] as CauseRule;
