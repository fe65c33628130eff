import type { ControlPlane } from '../../../api/control-plane';
import { Notice } from '../../../ui/notice';
import { TimedText } from '../../../ui/time';
import { MachineButton, OverrideButton, PlaneRestoreButton } from './plane-actions';

type WayOut = ControlPlane['waysOut'][number];

/** Shows each action that can end the outage, with its button. The verdict above them is the only alarm. */
export const PlaneWaysOut = ({ plane }: { plane: ControlPlane }) =>
  plane.waysOut.map((way) => (
    <div key={`${way.action} ${way.machine}`} role="group" aria-label="Suggested action">
      <Notice tone="idle" action={<WayButton plane={plane} way={way} />}>
        <p>
          <TimedText text={way.message} />
        </p>
      </Notice>
    </div>
  ));

function WayButton({ plane, way }: { plane: ControlPlane; way: WayOut }) {
  const machine = plane.machines.find(({ name }) => name === way.machine);
  if (machine === undefined) {
    return way.action === 'restore' && <PlaneRestoreButton plane={plane} />;
  }
  return way.action === 'power-cycle' ? (
    <MachineButton plane={plane} machine={machine} action="power-cycle" />
  ) : (
    <OverrideButton plane={plane} machine={machine} />
  );
}
