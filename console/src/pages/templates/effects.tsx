import { lazy, Suspense } from 'react';
import type { Violation } from '../../api/problem';
import type { Preview } from '../../api/templates';
import { counted, titleOfSet } from '../../ui/format';
import { Consequences } from '../../ui/forms/consequences';
import { loadChunk } from '../../ui/load-chunk';
import { Loading } from '../../ui/page';
import { ProblemNotice, Violations } from '../../ui/problem-notice';
import { Tag, type Tone } from '../../ui/state';
import { Fold } from '../../ui/fold';
import { EffectList } from './effect-list';
import { splitDiff } from './split-diff';
import type { Validation } from './use-preview';
import classes from './template.module.css';

const SideBySide = lazy(() => loadChunk(import('./yaml-editor').then((m) => ({ default: m.SideBySide }))));

type Group = Preview['groups'][number];
const ACTIONS: Readonly<Record<Group['action'], { text: string; tone: Tone }>> = {
  install: { text: 'new', tone: 'busy' },
  none: { text: 'unchanged', tone: 'idle' },
  live: { text: 'no reboot', tone: 'ok' },
  reboot: { text: 'reboots', tone: 'warn' },
  replace: { text: 'replaced', tone: 'busy' },
  remove: { text: 'removed', tone: 'bad' },
  skip: { text: 'locked', tone: 'idle' },
};

/** Shows a draft's validation results, preview and sync error. */
export function Outcome({ validation, failure }: { validation: Validation; failure: Error | null }) {
  const { preview, violations, warnings, error, retry } = validation;
  return (
    <>
      {failure !== null && <ProblemNotice error={failure} />}
      {error !== null && <ProblemNotice error={error} retry={retry} />}
      <Violations violations={[...violations, ...warnings]} />
      {preview !== undefined && violations.length === 0 && (
        <>
          <Effects preview={preview} />
          <GroupDiffs groups={preview.groups} />
        </>
      )}
    </>
  );
}

/** The outcome of a form for one setting. Its user sees no YAML, so what concerns the rest of the template is folded. */
export function BriefOutcome({ validation }: { validation: Validation }) {
  const { preview, violations, warnings, error, retry } = validation;
  const changed = (preview?.fields ?? []).map(({ path }) => path);
  const isRelated = ({ path }: Violation): boolean =>
    changed.some((field) => field.startsWith(path) || path.startsWith(field));
  const others = warnings.filter((warning) => !isRelated(warning));
  return (
    <>
      {error !== null && <ProblemNotice error={error} retry={retry} />}
      <Violations violations={[...violations, ...warnings.filter(isRelated)]} />
      {preview !== undefined && violations.length === 0 && (
        <>
          <Effects preview={preview} />
          {preview.groups.some(({ diff }) => diff !== '') && (
            <Fold title="Changes to the Talos config">
              <GroupDiffs groups={preview.groups} />
            </Fold>
          )}
          {others.length > 0 && (
            <Fold title={`${counted(others.length, 'warning')} about other parts of the template`}>
              <Violations violations={others} />
            </Fold>
          )}
        </>
      )}
    </>
  );
}

function Effects({ preview }: { preview: Preview }) {
  return (
    <>
      <Consequences consequences={preview.consequences}>
        {preview.action === 'none' && <li className="q-dim">No changes.</li>}
      </Consequences>
      <EffectList effects={preview.effects} besides={preview.consequences} />
      {preview.action === 'update' && <Changes changes={preview.fields ?? []} />}
    </>
  );
}

const GroupDiffs = ({ groups }: Pick<Preview, 'groups'>) =>
  groups
    .filter(({ diff }) => diff !== '')
    .map((group) => <GroupDiff key={`${group.machineSet}/${group.machine ?? ''}`} group={group} />);

function GroupDiff({ group: { machineSet, machine, machines, action, reboot, diff } }: { group: Group }) {
  return (
    <details className={classes.group} open>
      <summary>
        <strong>{machine ?? titleOfSet(machineSet)}</strong>
        <span className="q-dim">{counted(machines, 'machine')}</span>
        <Tag tone={ACTIONS[action].tone}>{ACTIONS[action].text}</Tag>
        {action === 'reboot' && reboot.length > 0 && (
          <span className="q-dim">
            for <code>{reboot.join(', ')}</code>
          </span>
        )}
      </summary>
      <Suspense fallback={<Loading rows={3} />}>
        <SideBySide {...splitDiff(diff)} />
      </Suspense>
    </details>
  );
}

/** Lists the changed fields, because many of them have no effect on machines. */
function Changes({ changes }: Pick<Preview, 'changes'>) {
  return (
    <ul className={classes.changes} aria-label="Changed fields">
      {changes.map(({ path, change, before, after }, index) => (
        <li key={index}>
          <code className="q-code">{path}</code> {change}
          {before !== undefined && after !== undefined && ` from ${before} to ${after}`}
          {change !== 'changed' && (after ?? before) !== undefined && `: ${after ?? before ?? ''}`}
        </li>
      ))}
    </ul>
  );
}
