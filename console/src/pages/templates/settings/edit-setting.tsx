/** Edits one setting in the cluster's template, shows the preview and applies it. */

import { type ComponentType, useState } from 'react';
import { useQuery } from '@tanstack/react-query';
import { useRefusals } from '../../../api/permissions';
import { templateQuery, type Draft, syncTemplate } from '../../../api/templates';
import { ReadState } from '../../../ui/known';
import { ActionButton, type ButtonChoices } from '../../../ui/forms/action-button';
import { ConfirmDialog } from '../../../ui/forms/confirm-dialog';
import { Notice } from '../../../ui/notice';
import { Loading } from '../../../ui/page';
import { HidesTemplate } from '../../../ui/problem-notice';
import { useCluster } from '../../clusters/cluster-context';
import { BriefOutcome } from '../effects';
import { UndoNotice } from '../undo-notice';
import { usePreview, faultIn, syncable } from '../use-preview';
import type { SettingProps } from './setting-fields';

interface EditProps {
  readonly title: string;
  readonly fields: ComponentType<SettingProps>;
}

export function EditSetting({ refused, look = 'plain', ...setting }: EditProps & ButtonChoices) {
  const { tenant, found } = useCluster();
  const [generation, setGeneration] = useState<number>();
  const mayNot = useRefusals(tenant)('template', 'sync');
  return (
    <>
      <ActionButton
        look={look}
        refused={mayNot ?? refused}
        aria-haspopup="dialog"
        onClick={() => setGeneration(found.generation)}
      >
        Edit<span className="q-hidden"> {setting.title.toLowerCase()}</span>…
      </ActionButton>
      {generation !== undefined && (
        <HidesTemplate value>
          <SettingDialog {...setting} generation={generation} close={() => setGeneration(undefined)} />
        </HidesTemplate>
      )}
    </>
  );
}

/** The template is exported only now, because each export is audited. */
function SettingDialog({
  title,
  fields: Form,
  generation,
  close,
}: EditProps & { generation: number; close: () => void }) {
  const { tenant, cluster, found } = useCluster();
  const {
    data: synced,
    error,
    refetch,
  } = useQuery({ ...templateQuery(tenant, cluster, generation), gcTime: 0 });
  const [edited, setEdited] = useState<Draft>();
  const draft = edited ?? synced ?? NO_DRAFT;
  const validation = usePreview(tenant, draft, edited !== undefined, generation);
  // Applying a draft of an earlier template would undo the other change.
  const isStale = found.generation !== generation;
  const [isSent, setSent] = useState(false);
  const preview = syncable(validation.preview);
  const isReady = !isStale && preview !== undefined && preview.action !== 'none';
  const apply = async (): Promise<void> => {
    if (isReady) {
      setSent(true);
      await syncTemplate(tenant, draft, preview).finally(() => setSent(false));
    }
  };
  const unloaded = <ReadState of={{ data: undefined, error, refetch }} />;
  return (
    <ConfirmDialog
      title={title}
      label="Apply"
      isWide
      hasInput={edited !== undefined}
      isBlocked={!isReady}
      isDanger={preview?.effects.some(({ kind }) => kind === 'destroy') === true}
      act={apply}
      close={close}
      instead={synced === undefined ? unloaded : undefined}
    >
      <UndoNotice />
      <Form
        text={draft.template}
        setText={(template) => setEdited({ ...draft, template })}
        fault={faultIn(validation.violations)}
      />
      {isStale && !isSent && (
        <Notice tone="warn">
          The cluster changed while you were editing. Close this dialog and open it again.
        </Notice>
      )}
      {validation.isPending && <Loading rows={1} />}
      <BriefOutcome validation={validation} />
    </ConfirmDialog>
  );
}

const NO_DRAFT: Draft = { template: '', files: {} };
