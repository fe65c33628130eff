import { allAt, restartingVersion } from './components';

const controlPlane = (version: string): ReturnType<typeof allAt> => allAt('control-plane', version);
const worker = (version: string): ReturnType<typeof allAt> => allAt('worker', version);

test.each([
  ['what it ran, while an upgrade waits for its turn', [controlPlane('1.35.0'), worker('1.35.0')], '1.35.0'],
  ['the newer one, in the middle of an upgrade', [controlPlane('1.36.0'), controlPlane('1.35.0')], '1.36.0'],
  ['nothing older than its workers', [controlPlane('1.35.0'), worker('1.37.0')], '1.37.0'],
  ['what is asked for, where nobody knows what it ran', [worker('1.35.0')], '1.36.0'],
  ['what is asked for, on new machines', [], '1.36.0'],
])('a control plane that is restored runs %s', (_what, former, version) => {
  expect(restartingVersion(former, '1.36.0')).toBe(version);
});
