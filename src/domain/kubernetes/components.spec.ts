import { allAt, restartingVersion } from './components';

const controlPlane = (version: string): ReturnType<typeof allAt> => allAt('control-plane', version);
const worker = (version: string): ReturnType<typeof allAt> => allAt('worker', version);

test.each([
  ['its former version while an upgrade is pending', [controlPlane('1.35.0'), worker('1.35.0')], '1.35.0'],
  [
    'the newer version in the middle of an upgrade',
    [controlPlane('1.36.0'), controlPlane('1.35.0')],
    '1.36.0',
  ],
  ['no version older than its workers', [controlPlane('1.35.0'), worker('1.37.0')], '1.37.0'],
  ['the desired version if its former version is unknown', [worker('1.35.0')], '1.36.0'],
  ['the desired version on new machines', [], '1.36.0'],
])('a restored control plane runs %s', (_what, former, version) => {
  expect(restartingVersion(former, '1.36.0')).toBe(version);
});
