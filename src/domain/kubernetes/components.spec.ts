import { allAt, joiningVersion, restartingVersion } from './components';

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

test.each([
  ['the oldest API server', [controlPlane('1.35.0'), controlPlane('1.34.0')], [], '1.34.0'],
  ['an existing API server, not a lost one', [controlPlane('1.35.0')], [controlPlane('1.34.0')], '1.35.0'],
  ['a lost API server if none exists', [worker('1.34.0')], [controlPlane('1.35.0')], '1.35.0'],
  ['the template if no API server has run', [worker('1.34.0')], [{}], '1.36.0'],
])('a joining machine gets the version of %s', (_what, existing, lost, version) => {
  expect(joiningVersion(existing, lost, '1.36.0')).toBe(version);
});
