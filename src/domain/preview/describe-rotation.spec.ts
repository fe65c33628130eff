import { aCluster } from '../../../test/support/a-cluster';
import { previewRotation } from './describe-rotation';

test.each([
  [true, 4, false, /^Running pods can still connect/],
  [true, 5, true, /^Pods that have run through the last 5 rotations .* restart them first/],
  [false, 0, true, /^After the switch, pods cannot open new connections/],
])(
  'with the chain %j and %i earlier rotations, the preview warns about pods: %j',
  (mayServeChain, rotations, destructive, words) => {
    const preview = previewRotation(aCluster(1).with({ mayServeChain, rotations }).build(), {});
    expect(preview.find(({ topic }) => topic === 'Pods')).toMatchObject({
      destructive,
      what: expect.stringMatching(words),
    });
  },
);
