/** A cluster's service addresses, and the MetalLB objects that announce them. */
import { Command, CopyText } from '../../ui/copy';
import { PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { Fold } from '../../ui/fold';
import { useServiceAddresses } from './use-service-addresses';

export function ServiceAddresses() {
  const found = useServiceAddresses();
  if (found === undefined || found.items.length === 0) {
    return null;
  }
  const { items, metallb, notice } = found;
  return (
    <>
      <Section title="Service addresses">
        <PlainTable
          rows={items}
          idOf={({ address }) => address}
          cells={{
            Address: ({ address }) => <CopyText text={address} />,
            State: ({ state }) => <State state={state} tone={state === 'Active' ? 'ok' : 'busy'} />,
            Age: ({ assignedAt }) => <Age at={assignedAt} />,
          }}
        />
      </Section>
      {notice !== null && <Notice tone="idle">{notice}</Notice>}
      {metallb === null ? (
        <Notice tone="warn">
          No pool is on the provider of the service addresses, so no worker can announce them.
        </Notice>
      ) : (
        <Fold title="MetalLB objects">
          <p className="q-dim">
            Install MetalLB, and apply these again whenever the addresses or the pools change.
          </p>
          <Command what="the MetalLB objects">{metallb}</Command>
        </Fold>
      )}
    </>
  );
}
