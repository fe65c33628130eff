import { usageError } from '../../cli-error';
import { findTemplates, onlyFile } from '../../template/find-templates';
import { readTemplate, type TemplateBody } from '../../template/read-template';
import { durationFlag, type Session } from '../session';
import { convertForSync, refuseStrayConversion, type ConvertFlags } from './convert-action';
import { checkSync, runChange, startSync, type ChangeFlags, type StartedChange } from './run-change';
import { TemplateBatch, type FilesFlags } from './template-batch';
import { termsQuery, type TermFlags } from './template-views';

type SyncFlags = FilesFlags & ConvertFlags & TermFlags & ChangeFlags & { readonly revert?: boolean };
type SyncInput = Parameters<typeof startSync>[1];

async function inputOf(session: Session, body: TemplateBody, flags: SyncFlags): Promise<SyncInput> {
  const query = { ...termsQuery(flags), ...(flags.revert === false && { noRevert: true }) };
  return { body: await convertForSync(session, body, flags), query, writer: 'file' };
}

export async function sync(session: Session, flags: SyncFlags): Promise<void> {
  refuseStrayConversion(flags);
  const file = onlyFile(session.terminal, flags.file);
  if (file === undefined) {
    return syncSeveral(session, flags);
  }
  const input = await inputOf(session, await readTemplate(session.terminal, file), flags);
  return runChange(session, 'templates:sync', input, flags);
}

/** Checks all templates, then sends all, and only then waits, so that the clusters change side by side. */
async function syncSeveral(outer: Session, flags: SyncFlags): Promise<void> {
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  if (flags.previewToken !== undefined) {
    throw usageError('--preview-token is for one template', 'name one file with -f');
  }
  const batch = new TemplateBatch(outer, await findTemplates(outer.terminal, flags.file));
  const inputs = new Map<TemplateBody, SyncInput>();
  const started = new Map<TemplateBody, StartedChange>();
  await batch.run(
    async (session, body) => {
      inputs.set(body, await inputOf(session, body, flags));
      if (flags.dryRun !== true) {
        await checkSync(session, inputs.get(body) as SyncInput, flags);
      }
      return 'skipped';
    },
    { isQuiet: true },
  );
  if (batch.hasFailed && flags.dryRun !== true) {
    return batch.finish('; no cluster was changed');
  }
  const waits = flags.wait === true && flags.dryRun !== true;
  await batch.run(
    async (session, body) => {
      const change = await startSync(session, inputs.get(body) as SyncInput, flags);
      started.set(body, change);
      if (!waits) {
        await change.finish(session, flags);
      }
      return change.result;
    },
    { isQuiet: waits },
  );
  if (waits) {
    const deadline = outer.terminal.now() + timeoutMs;
    await batch.run(async (session, body) => {
      const { finish, result } = started.get(body) as StartedChange;
      const seconds = Math.max(1, Math.round((deadline - session.terminal.now()) / 1000));
      await finish(session, { wait: true, timeout: `${seconds}s` });
      return result === 'started' ? 'succeeded' : result;
    });
  }
  return batch.finish();
}
