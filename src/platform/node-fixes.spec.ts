import { warnOfNode } from './node-fixes';

test.each(['20.20.2', '22.23.3', '23.11.1', '24.22.0', '25.9.0', '26.12.0'])(
  'Node %s is named',
  (version) => {
    expect(warnOfNode(version)).toContain(`Node ${version} lacks security fixes`);
  },
);

test.each(['22.23.4', '22.24.0', '24.22.1', '24.24.0', '26.12.1', '27.0.0'])(
  'Node %s has the fixes',
  (version) => {
    expect(warnOfNode(version)).toBeUndefined();
  },
);
