import type { UseMutationResult } from '@tanstack/react-query';
import { useAction, SHOWS_ERROR } from '../../api/mutation';
import { type Draft, type Preview, syncTemplate } from '../../api/templates';
import { ActionButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { EffectList } from './effect-list';
import { UpgradeWarning } from '../upgrades/upgrade-warning';
import { syncable, type Validation } from './use-preview';
import { whyNoPreview } from './why-no-preview';

export type Sync = UseMutationResult<void, Error, Preview>;

/** Syncs a draft as its preview showed it. It stays pending until `done` has left the page. */
export const useSync = (tenant: string, draft: Draft, done: () => unknown): Sync =>
  useAction(async (preview: Preview) => {
    await syncTemplate(tenant, draft, preview);
    await done();
  }, SHOWS_ERROR);

interface SyncButtonProps {
  readonly sync: Sync;
  readonly validation: Validation;
  readonly refused?: string | undefined;
  readonly children: string;
}

const changesVersion = ({ changes }: Preview): boolean =>
  changes.some(({ path }) => /^(talos|kubernetes)Version$/.test(path));

/** The button works only while the current draft has a preview. It asks first for consent, and before an upgrade. */
export function SyncButton({ sync, validation, refused, children }: SyncButtonProps) {
  const { violations, isPending } = validation;
  const preview = syncable(validation.preview);
  const missing = preview === undefined && !isPending ? whyNoPreview(validation.error) : undefined;
  const reason = refused ?? violations[0]?.reason ?? missing;
  const isUpgrade = preview !== undefined && changesVersion(preview);
  if (preview !== undefined && (isUpgrade || preview.effects.length > 0)) {
    const { cluster, effects } = preview;
    return (
      <ConfirmButton
        text={children}
        refused={reason}
        title={isUpgrade ? `Upgrade ${cluster}` : `Change ${cluster}`}
        label={isUpgrade ? 'Upgrade' : 'Apply'}
        isDanger={effects.some(({ kind }) => kind === 'destroy')}
        act={() => sync.mutateAsync(preview)}
      >
        {isUpgrade && <UpgradeWarning managed={preview.managed} consequences={preview.consequences} />}
        <EffectList effects={effects} besides={isUpgrade ? preview.consequences : []} />
      </ConfirmButton>
    );
  }
  return (
    <ActionButton
      refused={reason}
      loading={sync.isPending || isPending}
      onClick={() => preview !== undefined && sync.mutate(preview)}
    >
      {children}
    </ActionButton>
  );
}
