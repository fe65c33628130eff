import { oldEtcdFlags } from './old-etcd-flags';

test.each([
  ['3.4.16', ['WatchList=false', 'Other=true']],
  ['3.4.31', undefined],
  ['3.5.12', ['WatchList=false', 'Other=true']],
  ['3.5.13', undefined],
  ['3.6.0', undefined],
])("on etcd %s, the API server's gates are replaced by %j", (version, gates) => {
  expect(oldEtcdFlags(version, { 'feature-gates': 'Other=true' })['feature-gates']).toEqual(gates);
});
