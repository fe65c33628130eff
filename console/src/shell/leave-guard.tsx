/** Asks before leaving the page loses something. The router takes only one blocker, so all askers share this one. */
import { useBlocker } from 'react-router';
import { DiscardDialog } from '../ui/forms/dialog';
import { isLostBy, useLatestLoss } from '../ui/forms/use-loss';

/** The router warns of a blocker on each change of the URL's fragment, so there is none without need. */
export function LeaveGuard() {
  const text = useLatestLoss();
  return text === undefined ? null : <Question text={text} />;
}

function Question({ text }: { text: string }) {
  const blocker = useBlocker(isLostBy);
  return blocker.state === 'blocked' ? (
    <DiscardDialog label="Discard and leave" keep={() => blocker.reset()} discard={() => blocker.proceed()}>
      {text}
    </DiscardDialog>
  ) : null;
}
