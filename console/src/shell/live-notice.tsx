import { Button } from '@mantine/core';
import { usePause, type Pause } from '../live/live';
import { Notice } from '../ui/notice';
import { useSpanSince } from '../ui/time';
import classes from './live-notice.module.css';

export function LiveNotice() {
  const pause = usePause();
  return (
    <div role="status" className={classes.place}>
      {pause !== undefined && <Paused pause={pause} />}
    </div>
  );
}

function Paused({ pause: { since, retry } }: { pause: Pause }) {
  const span = useSpanSince(since);
  return (
    <Notice
      tone="warn"
      action={
        <Button variant="default" size="xs" onClick={retry}>
          Reconnect
        </Button>
      }
    >
      {/* Keeps screen readers from announcing the age every second. */}
      <span>
        Live updates paused<span aria-hidden>, data from {span} ago</span>
      </span>
    </Notice>
  );
}
