import { useQuery } from '@tanstack/react-query';
import { freezeQuery } from '../api/freeze';
import { Notice } from '../ui/notice';
import { Moment } from '../ui/time';
import classes from './live-notice.module.css';

/** The freeze notice is on every page, so users see it before they start editing. */
export function FreezeNotice() {
  const { data } = useQuery(freezeQuery);
  return (
    <div role="status" className={classes.place}>
      {data?.frozen === true && data.since !== null && (
        <Notice tone="warn">
          <span>
            <strong>Changes are frozen</strong> by a platform operator since <Moment at={data.since} />:{' '}
            {data.reason}. Clusters keep running.
          </span>
        </Notice>
      )}
    </div>
  );
}
