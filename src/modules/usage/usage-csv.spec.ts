import { usageCsv } from './usage-csv';
import type { UsageReport } from './usage.schemas';

const ROW = { tenant: 'acme', cluster: 'shop', clusterId: 'id', tier: 'xs', hours: 1.5, deleted: false };
const reportOf = (items: UsageReport['items'], labels: Record<string, string> = {}): UsageReport =>
  ({ from: 'a', to: 'b', items, tenants: [{ name: 'acme', displayName: 'Acme', labels }] }) as UsageReport;

test.each([
  ['shop', 'shop'],
  ['-A1', "'-A1"],
  ['=1,"2"', `"'=1,""2"""`],
])('the cluster name or label %s becomes the CSV cell %s', (text, cell) => {
  const csv = usageCsv(
    reportOf([{ ...ROW, cluster: text, clusterLabels: { team: text } }], { plan: text }),
    'control-planes',
    { tenant: ['plan'], cluster: ['team'] },
  );
  expect(csv.split('\n')[1]).toBe(`acme,${cell},id,xs,1.5,false,a,b,${cell},${cell}`);
});

test('labels add no column unless they are asked for', () => {
  expect(usageCsv(reportOf([ROW], { plan: 'gold' }), 'control-planes', { tenant: [], cluster: [] })).toBe(
    'tenant,cluster,cluster_id,tier,hours,deleted,from,to\nacme,shop,id,xs,1.5,false,a,b\n',
  );
});

test('a label that the tenant lacks is an empty cell, even if every object has a property of that name', () => {
  expect(
    usageCsv(reportOf([ROW], { plan: 'gold' }), 'control-planes', {
      tenant: ['constructor', 'plan'],
      cluster: [],
    }),
  ).toBe(
    'tenant,cluster,cluster_id,tier,hours,deleted,from,to,label:constructor,label:plan\nacme,shop,id,xs,1.5,false,a,b,,gold\n',
  );
});
