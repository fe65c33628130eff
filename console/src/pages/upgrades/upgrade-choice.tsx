/** Offers target versions, and says why the others are refused. */
import { Radio } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../api/client';
import { upgradesQuery, type UpgradeTarget } from '../../api/upgrades';
import { ReadState } from '../../ui/known';
import { Fold } from '../../ui/fold';
import { counted } from '../../ui/format';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { HidesTemplate } from '../../ui/problem-notice';
import { useUrlState } from '../../ui/use-url-state';
import { useCluster } from '../clusters/cluster-context';
import { cautionsOf, groupByRefusal, offersOf, refusalKey, type Target } from './arrange-targets';
import { UpgradePlan } from './upgrade-plan';
import upgrade from './upgrade.module.css';
import { formatViolation } from '../../../../src/domain/shared/display-labels';

export function UpgradeChoice({ isUnderWay }: { isUnderWay: boolean }) {
  const context = useCluster();
  const { data, error, refetch } = useQuery(upgradesQuery(context));
  const [{ talos, kubernetes }, choose] = useUrlState(['talos', 'kubernetes'] as const);
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} />;
  }
  const request: UpgradeTarget = {
    ...(talos !== undefined && { talosVersion: talos }),
    ...(kubernetes !== undefined && { kubernetesVersion: kubernetes }),
  };
  const hasChosen = Object.keys(request).length > 0;
  const isReturn = kubernetes === undefined && talos !== undefined && talos === data.talosReturn?.version;
  const showProgress = (): void => {
    choose({ talos: undefined, kubernetes: undefined });
    scrollTo({ top: 0 });
  };
  const paths = (
    <div className={upgrade.paths}>
      <Path
        name="Talos"
        path={data.talos}
        back={data.talosReturn}
        chosen={talos}
        isUnderWay={isUnderWay}
        isPaired={kubernetes !== undefined}
        choose={(version) => choose({ talos: version })}
      />
      <Path
        name="Kubernetes"
        path={data.kubernetes}
        chosen={kubernetes}
        isUnderWay={isUnderWay}
        isPaired={talos !== undefined}
        choose={(version) => choose({ kubernetes: version })}
      />
    </div>
  );
  return (
    <>
      {isUnderWay ? (
        <Fold title="Choose other versions" opens={data.talosReturn?.allowed === true}>
          {paths}
        </Fold>
      ) : (
        paths
      )}
      <HidesTemplate value>
        {hasChosen && <UpgradePlan request={request} isReturn={isReturn} done={showProgress} />}
      </HidesTemplate>
    </>
  );
}

interface PathProps {
  readonly name: string;
  readonly path: Schemas['ClusterUpgrades']['talos'];
  /** The release that the machines ran before an upgrade that has stopped. */
  readonly back?: Target | undefined;
  readonly chosen: string | undefined;
  /** Some machines may not have the current version yet. */
  readonly isUnderWay: boolean;
  /** The other component also has a target selected, so the plan decides compatibility. */
  readonly isPaired: boolean;
  readonly choose: (version: string | undefined) => void;
}

function Path({
  name,
  path: { current, targets },
  back,
  chosen = '',
  isUnderWay,
  isPaired,
  choose,
}: PathProps) {
  const offers = offersOf(current, targets, back);
  const others = targets.filter((one) => !offers.some(({ target }) => target === one));
  // A reason is given once: by the plan for the chosen version, or else beside the first version that it refuses.
  const planned = targets.filter(({ version }) => version === chosen);
  const offered = offers.map(({ target }) => target);
  return (
    <Section title={name}>
      <Radio.Group
        value={chosen}
        onChange={(version) => choose(version || undefined)}
        aria-label={`${name} version`}
      >
        <div className={upgrade.target}>
          <Radio value="" label={`${current} (${isUnderWay ? 'target' : 'current'})`} />
          {targets.length === 0 && <p className="q-dim">No newer version is available.</p>}
        </div>
        {offers.map(({ kind, target }) => (
          <div key={kind} className={upgrade.target}>
            <Targets
              targets={[target]}
              cautioned={[target]}
              note={kind}
              explained={planned}
              isPaired={isPaired}
            />
          </div>
        ))}
        {others.length > 0 && (
          <div className={upgrade.target}>
            <Fold
              title={counted(others.length, 'other version')}
              opens={others.some(({ version }) => version === chosen)}
            >
              {groupByRefusal(others).map((group) => (
                <Targets
                  key={group[0]?.version}
                  targets={group}
                  cautioned={group.filter(({ version }) => version === chosen)}
                  explained={[...planned, ...offered]}
                  isPaired={isPaired}
                />
              ))}
            </Fold>
          </div>
        )}
      </Radio.Group>
    </Section>
  );
}

interface TargetsProps {
  /** They are all allowed, or all refused in the same way. */
  readonly targets: readonly Target[];
  /** The targets whose known issues are shown. Every older release of a minor version can have the same one. */
  readonly cautioned: readonly Target[];
  /** The targets whose refusal is shown elsewhere. */
  readonly explained: readonly Target[];
  readonly note?: string;
  readonly isPaired: boolean;
}

function Targets({ targets, cautioned, explained, note, isPaired }: TargetsProps) {
  const { reason, remedy = '' } = targets.at(-1) ?? {};
  const isExplained = isPaired || targets.some((one) => explained.map(refusalKey).includes(refusalKey(one)));
  return (
    <div>
      <div className={upgrade.versions}>
        {targets.map(({ version, allowed }) => (
          <Radio key={version} value={version} label={version} disabled={!allowed && !isPaired} />
        ))}
        {note !== undefined && <span className="q-dim">{note}</span>}
      </div>
      {reason !== undefined && !isExplained && <p className="q-dim">{formatViolation({ reason, remedy })}</p>}
      {cautionsOf(cautioned).map((caution) => (
        <Notice key={caution} tone="warn">
          {caution}
        </Notice>
      ))}
    </div>
  );
}
