import { usageCsv, type UsageReport } from './usage.schemas';

test.each([
  ['shop', 'shop'],
  ['-A1', "'-A1"],
  ['=1,"2"', `"'=1,""2"""`],
])('the cluster name %s becomes the CSV cell %s', (cluster, cell) => {
  const row = { tenant: 'acme', cluster, clusterId: 'id', tier: 'xs', hours: 1.5, deleted: false };
  const csv = usageCsv({ from: 'a', to: 'b', items: [row] } as unknown as UsageReport);
  expect(csv.split('\n')[1]).toBe(`acme,${cell},id,xs,1.5,false,a,b`);
});
