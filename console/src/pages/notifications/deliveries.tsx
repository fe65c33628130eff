import { useInfiniteQuery } from '@tanstack/react-query';
import { deliveriesQuery } from '../../api/webhooks';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Age, Moment } from '../../ui/time';

const TONES = { Pending: 'busy', Delivered: 'ok', Failed: 'bad' } as const;

export function Deliveries({ tenant, webhook }: { tenant: string; webhook: string }) {
  const list = useInfiniteQuery(deliveriesQuery(tenant, webhook));
  return (
    <Section title={`Deliveries to ${webhook}`}>
      <ListTable
        query={list}
        empty={<Empty title="No deliveries yet" />}
        idOf={({ id }) => id}
        cells={{
          Notification: ({ notification: { type, data } }) => (
            <>
              {data.summary}
              <Note>
                <code>{type}</code>
              </Note>
            </>
          ),
          State: ({ state }) => <State state={state} tone={TONES[state]} />,
          'Last result': ({ error, responseStatus, nextAttemptAt }) => (
            <>
              {error ?? (responseStatus === null ? '' : `HTTP ${responseStatus}`)}
              {error !== null && nextAttemptAt !== null && (
                <Note>
                  Next attempt: <Moment at={nextAttemptAt} />
                </Note>
              )}
            </>
          ),
          Attempts: ({ attempts }) => attempts,
          Created: ({ createdAt }) => <Age at={createdAt} ago />,
        }}
      />
    </Section>
  );
}
