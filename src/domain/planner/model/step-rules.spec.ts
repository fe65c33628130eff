import { findStepRules, STEP_RULES, type StepRules } from './step-rules';

const stepsWhere = (holds: (rules: StepRules) => boolean) =>
  Object.entries(STEP_RULES)
    .filter(([, rules]) => holds(rules))
    .map(([type]) => type)
    .sort();
const needsGuard = ({ effect, secrets, awaitsHealthChecks, wipeWarning }: StepRules) =>
  effect !== 'none' || secrets !== 'none' || awaitsHealthChecks || wipeWarning !== null;

test('only the steps that end or postpone a restore, stop the clock of a move or record a departure run during a hold', () => {
  expect(stepsWhere(({ runsDuring }) => runsDuring === 'everyHold')).toEqual([
    'PostponeRestore',
    'RecordDeparture',
    'TimeMove',
    'WithdrawRemoval',
    'WithdrawRestore',
  ]);
  expect(stepsWhere(({ runsDuring }) => runsDuring === 'platformRestore')).toEqual(['AbandonRestore']);
});

test('a step that needs a guard or a warning is not routine, so a release after a platform restore shows it', () => {
  expect(stepsWhere((rules) => rules.isRoutine && needsGuard(rules))).toEqual([]);
});

test("every step that ends a machine's copy of etcd is subject to the guard of the last copy", () => {
  expect(stepsWhere(({ effect }) => effect === 'discardsData')).toEqual([
    'LeaveEtcd',
    'OpenGate',
    'RebuildFromSurvivor',
    'Remediate',
    'ResetMachine',
  ]);
});

test.each(['StepOfALaterRelease', 'constructor'])('the unknown name %s has no rules', (name) => {
  expect(findStepRules(name)).toBeUndefined();
});
