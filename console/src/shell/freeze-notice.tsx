import { useQuery } from '@tanstack/react-query';
import { freezeQuery } from '../api/freeze';
import { useRefreshOn } from '../live/refresh';
import { Notice } from '../ui/notice';
import { Moment } from '../ui/time';
import classes from './live-notice.module.css';

/** The freeze notice is on every page, so users see it before they start editing. */
export function FreezeNotice({ isOperator }: { isOperator: boolean }) {
  const { data } = useQuery(freezeQuery);
  // Operators have no watch, so this poll also tells their pages of a changed setting.
  useRefreshOn(data?.revisions?.settings, []);
  return (
    <div role="status" className={classes.place}>
      {data?.recoveryDrill === true && (
        <Notice tone="warn">
          <span>
            <strong>This installation is a recovery drill.</strong> It shows restored records, and cannot
            change or contact any cluster.
          </span>
        </Notice>
      )}
      {data?.databaseLoss !== undefined && (
        <Notice tone="bad">
          <span>
            <strong>Changes and repairs are on hold.</strong> Quorate's database has lost changes that were
            made between <Moment at={data.databaseLoss.since} /> and <Moment at={data.databaseLoss.until} />,
            so this page may be out of date. Clusters keep running, and credentials can be revoked.{' '}
            {isOperator ? (
              <>
                Run <code>quorate-admin platform restore</code> to get the changes back, or{' '}
                <code>quorate-admin platform accept-loss</code> to continue without them.
              </>
            ) : (
              'A platform operator must recover the database.'
            )}
          </span>
        </Notice>
      )}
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
