/** Edits the cluster template, previews the effect on each machine and applies it. */
import { NativeSelect, Button } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { describeWriter } from '../../../../src/domain/shared/display-labels';
import type { Schemas } from '../../api/client';
import { settingsQuery } from '../../api/cluster';
import { useAction } from '../../api/mutation';
import { useRefusals } from '../../api/permissions';
import { exportTemplate, revisionsQuery, type Draft, templateQuery } from '../../api/templates';
import { Command } from '../../ui/copy';
import { Notice } from '../../ui/notice';
import { Empty, Loading } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { Age, useMoment } from '../../ui/time';
import { useCluster } from '../clusters/cluster-context';
import { TenantAdvice } from '../clusters/tenant-advice';
import { Outcome } from './effects';
import { Missing } from './missing';
import { useSync, SyncButton } from './sync-button';
import { TemplateEditor } from './template-editor';
import { ControlPlaneFields } from './template-form';
import { UndoNotice } from './undo-notice';
import { useDraftGuard } from './use-draft-guard';
import { useKeptDraft } from './use-kept-draft';
import { onlyFor, usePreview } from './use-preview';
import { Workbench } from './workbench';

export function ConfigPage() {
  const { tenant, cluster, found } = useCluster();
  const refused = useRefusals(tenant)('template', 'export');
  const exported = useQuery({
    ...templateQuery(tenant, cluster, found.generation),
    enabled: refused === undefined,
    placeholderData: keepPreviousData,
  });
  if (refused !== undefined) {
    return <Empty title="You do not have permission to view the template">{refused}</Empty>;
  }
  if (exported.data === undefined) {
    return exported.error === null ? (
      <Loading rows={10} />
    ) : (
      <ProblemNotice error={exported.error} retry={exported.refetch} />
    );
  }
  return (
    <>
      <TenantAdvice tab="config" />
      <Editor synced={exported.data} />
    </>
  );
}

/** Loads a previous revision into the editor, to be previewed and applied like any edit. */
function Earlier({ write }: { write: (draft: Draft) => void }) {
  const { tenant, cluster, found } = useCluster();
  const { data } = useQuery(revisionsQuery(tenant, cluster, found.generation));
  const take = useAction((generation: number) => exportTemplate(tenant, cluster, generation));
  return data === undefined || data.items.length === 0 ? null : (
    <NativeSelect
      label="Previous revisions"
      description="Loads a revision into the editor. Nothing changes until you apply it."
      value=""
      onChange={({ currentTarget: { value } }) => take.mutate(Number(value), { onSuccess: write })}
    >
      <option value="">…</option>
      {data.items.map((revision) => (
        <Revision key={revision.generation} {...revision} />
      ))}
    </NativeSelect>
  );
}

function Revision({ generation, until, changedBy }: Schemas['ClusterRevision']) {
  return <option value={generation}>{`Replaced ${useMoment(until)} by ${changedBy}`}</option>;
}

function LastWriter() {
  const { data } = useQuery({ ...settingsQuery(useCluster()), staleTime: 0 });
  const writer = data?.lastWriter;
  return writer ? (
    <p className="q-dim">
      Last written with {describeWriter(writer)} by {writer.by}, <Age at={writer.at} ago />.
    </p>
  ) : null;
}

const isSame = (one: Draft, other: Draft): boolean => JSON.stringify(one) === JSON.stringify(other);

function Editor({ synced }: { synced: Draft }) {
  const { tenant, cluster, found } = useCluster();
  const navigate = useNavigate();
  /** The edited draft and its base. Until the first edit, the editor follows the live template. */
  const [work, setWork] = useState<{ readonly draft: Draft; readonly from: Draft }>();
  useKeptDraft(work, setWork);
  const { draft, from } = work ?? { draft: synced, from: synced };
  const write = (next: Draft): void => setWork(isSame(next, synced) ? undefined : { draft: next, from });
  const isChanged = !isSame(draft, synced);
  const validation = onlyFor(cluster, usePreview(tenant, draft, isChanged, found.generation));
  const sync = useSync(tenant, draft, () => navigate(`/t/${tenant}/clusters/${cluster}`));
  useDraftGuard(isChanged, sync);
  return (
    <Workbench
      buttons={
        <>
          {isChanged && (
            <Button variant="default" onClick={() => setWork(undefined)}>
              Discard changes
            </Button>
          )}
          <SyncButton
            sync={sync}
            validation={validation}
            refused={isChanged ? undefined : 'No changes to apply'}
          >
            Apply changes
          </SyncButton>
        </>
      }
      preview={
        <>
          {isChanged && !isSame(from, synced) && (
            <Notice tone="warn">
              The cluster changed while you were editing. Applying your draft will overwrite those changes.
            </Notice>
          )}
          {!isChanged && <p className="q-dim">Edit the template to preview the effect on each machine.</p>}
          {isChanged ? <UndoNotice /> : <LastWriter />}
          <Missing tenant={tenant} draft={draft} write={write} validation={validation} />
          <Outcome validation={validation} failure={sync.error} />
          <Command>{`quorate template diff -f ${cluster}.yaml\nquorate template sync -f ${cluster}.yaml --wait`}</Command>
        </>
      }
    >
      <TemplateEditor label={`Template for ${cluster}`} draft={draft} write={write} validation={validation} />
      <ControlPlaneFields
        tenant={tenant}
        text={draft.template}
        setText={(template) => write({ ...draft, template })}
        violations={validation.violations}
      />
      <Earlier write={write} />
    </Workbench>
  );
}
