import { carriedConfigOf, hasOpenTenantChange, recordRequest } from './maintenance-record';

const state = (requestedChanges: number, reason: string): Parameters<typeof recordRequest>[1] => ({
  requestedChanges,
  settledChanges: 4,
  conditions: [{ type: 'ConfigUpToDate', reason }],
});

test.each([
  ["while the platform's config waits for the window", state(4, 'OutsideWindow'), true],
  ["while the platform's reboots are under way", state(4, 'Rebooting'), true],
  ['when all machines have their config', state(4, 'AllApplied'), false],
  ["while the tenant's own change is under way", state(5, 'Rebooting'), false],
])("a tenant's change %s records whether it carries the platform's config", (_, before, expected) => {
  expect(recordRequest({}, before, true).carried !== undefined).toBe(expected);
});

test("a second request keeps the platform's config carried until that request is settled", () => {
  const started = recordRequest({}, state(4, 'OutsideWindow'), false);
  const changed = recordRequest(started, state(5, 'Rebooting'), true);
  expect([5, 6].map((settled) => carriedConfigOf(changed, settled))).toEqual([
    { request: 6, hasTenantChange: true },
    undefined,
  ]);
});

test("a tenant's change stays open through a later request, until it is settled", () => {
  const changed = recordRequest({}, state(4, 'AllApplied'), true);
  const started = recordRequest(changed, state(5, 'Rebooting'), false);
  expect([4, 5].map((settled) => hasOpenTenantChange(started, settled))).toEqual([true, false]);
  expect(hasOpenTenantChange(recordRequest({}, state(4, 'OutsideWindow'), false), 4)).toBe(false);
});
