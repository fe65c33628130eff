/** The template that the cluster is made of: change it here, see what it does to each machine, then apply just that. */
import { NativeSelect } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { useAct } from '../../api/act';
import type { Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { exportTemplate, revisionsQuery, syncTemplate, type Draft } from '../../api/templates';
import { ActionButton } from '../../ui/action-button';
import { Command } from '../../ui/copy';
import { Notice } from '../../ui/notice';
import { Empty, Loading, Section } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { useMoment } from '../../ui/time';
import { Outcome } from '../template/effects';
import { Missing } from '../template/missing';
import { TemplateEditor } from '../template/template-editor';
import { MachineFields } from '../template/template-form';
import { usePreview } from '../template/use-preview';
import { useCluster } from './cluster-context';
import classes from '../template/template.module.css';

export function ConfigPage() {
  const { tenant, cluster, found } = useCluster();
  const refused = useRefusals(tenant)('template', 'export');
  const exported = useQuery({
    // With the generation: the text of an older one is not what the cluster is made of.
    queryKey: ['template', tenant, cluster, found.generation],
    queryFn: () => exportTemplate(tenant, cluster),
    enabled: refused === undefined,
    placeholderData: keepPreviousData,
  });
  if (refused !== undefined) {
    return <Empty title="The template is not shown to you">{refused}</Empty>;
  }
  if (exported.data === undefined) {
    return exported.error === null ? (
      <Loading rows={10} />
    ) : (
      <ProblemNotice error={exported.error} retry={exported.refetch} />
    );
  }
  return <Editor synced={exported.data} />;
}

/** Takes what the cluster was made of before into the editor: as any other change it is shown first, and then applied. */
function Earlier({ write }: { write: (draft: Draft) => void }) {
  const { tenant, cluster, found } = useCluster();
  const { data } = useQuery(revisionsQuery(tenant, cluster, found.generation));
  const take = useAct(tenant, (generation: number) => exportTemplate(tenant, cluster, generation));
  return data === undefined || data.items.length === 0 ? null : (
    <>
      <NativeSelect
        label="Go back to"
        description="What it was made of before; nothing changes until you apply it."
        value=""
        onChange={({ currentTarget: { value } }) => take.mutate(Number(value), { onSuccess: write })}
      >
        <option value="">…</option>
        {data.items.map((revision) => (
          <Revision key={revision.generation} {...revision} />
        ))}
      </NativeSelect>
      {take.error !== null && <ProblemNotice error={take.error} />}
    </>
  );
}

function Revision({ generation, until, changedBy }: Schemas['ClusterRevision']) {
  return <option value={generation}>{`until ${useMoment(until)}, when ${changedBy} changed it`}</option>;
}

const isSame = (one: Draft, other: Draft): boolean => JSON.stringify(one) === JSON.stringify(other);

function Editor({ synced }: { synced: Draft }) {
  const { tenant, cluster, found } = useCluster();
  const navigate = useNavigate();
  /** What somebody has written, and what the template was when they began. Until then the page follows the cluster. */
  const [work, setWork] = useState<{ readonly draft: Draft; readonly from: Draft }>();
  const { draft, from } = work ?? { draft: synced, from: synced };
  const write = (next: Draft): void => setWork(isSame(next, synced) ? undefined : { draft: next, from });
  const isChanged = !isSame(draft, synced);
  const judged = usePreview(tenant, draft, isChanged, found.generation);
  const apply = useAct(tenant, (token: string | null) => syncTemplate(tenant, draft, token));
  return (
    <>
      <div className={classes.work}>
        <div className={classes.form}>
          <MachineFields
            tenant={tenant}
            text={draft.template}
            setText={(template) => write({ ...draft, template })}
            violations={judged.violations}
          />
          <Earlier write={write} />
        </div>
        <TemplateEditor label={`Template of ${cluster}`} draft={draft} write={write} judged={judged} />
      </div>
      <Missing tenant={tenant} draft={draft} write={write} judged={judged} />
      <Section title="What the change does">
        <div className={classes.outcome}>
          {isChanged && !isSame(from, synced) && (
            <Notice tone="warn">
              The cluster has been changed since you began. What you wrote is still here, and would undo that
              change where the two differ.
            </Notice>
          )}
          {!isChanged && (
            <p className="q-dim">Change the template, and this shows which machines it touches and how.</p>
          )}
          <Outcome judged={judged} failure={apply.error} />
          <div className={classes.foot}>
            <ActionButton
              refused={isChanged ? judged.violations[0]?.reason : 'Nothing is changed yet'}
              loading={apply.isPending || judged.isPending}
              onClick={() =>
                apply.mutate(judged.preview?.token ?? null, {
                  onSuccess: () => void navigate(`/t/${tenant}/clusters/${cluster}`),
                })
              }
            >
              Apply this change
            </ActionButton>
            {isChanged && (
              <ActionButton variant="subtle" refused={undefined} onClick={() => setWork(undefined)}>
                Undo
              </ActionButton>
            )}
          </div>
          <Command>{`quorate template diff -f ${cluster}.yaml\nquorate template sync -f ${cluster}.yaml --wait`}</Command>
        </div>
      </Section>
    </>
  );
}
