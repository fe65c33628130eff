/** Exports a cluster from one of its backups, or from a fresh one. */
import { Button } from '@mantine/core';
import { strToU8, zipSync } from 'fflate';
import { useEffect, useRef, useState } from 'react';
import { exportBackup, takeExportBackup, type ClusterExport } from '../../api/exports';
import { SHOWS_ERROR, useAction } from '../../api/mutation';
import { useRefusals } from '../../api/permissions';
import { Command } from '../../ui/copy';
import { ActionButton } from '../../ui/forms/action-button';
import { Dialog } from '../../ui/forms/dialog';
import { Notice } from '../../ui/notice';
import { ProblemNotice } from '../../ui/problem-notice';
import { saveFile } from '../../ui/save-file';
import classes from '../../ui/forms/confirm-dialog.module.css';

interface Source {
  readonly tenant: string;
  readonly cluster: string;
  /** Without it, a backup is taken. */
  readonly backup?: string;
}

/** Unix file attributes with mode 0600. */
const OWNER_ONLY = { os: 3, attrs: 0o100600 << 16 };

export function ExportButton(source: Source) {
  const refused = useRefusals(source.tenant)('cluster', 'export');
  const [isOpen, setOpen] = useState(false);
  const isFresh = source.backup === undefined;
  return (
    <>
      <ActionButton
        look={isFresh ? 'section' : 'row'}
        refused={refused}
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        {isFresh ? 'Export cluster…' : 'Export…'}
      </ActionButton>
      {isOpen && <ExportDialog {...source} close={() => setOpen(false)} />}
    </>
  );
}

function ExportDialog({ tenant, cluster, backup, close }: Source & { readonly close: () => void }) {
  const waiting = useRef<AbortController>(undefined);
  useEffect(() => () => waiting.current?.abort(), []);
  // A retry exports the same backup, so that it is the same request.
  const taken = useRef(backup);
  const made = useAction(async () => {
    waiting.current = new AbortController();
    taken.current ??= await takeExportBackup(tenant, cluster, waiting.current.signal);
    return exportBackup(tenant, taken.current);
  }, SHOWS_ERROR);
  return (
    <Dialog onClose={close} title={`Export ${cluster}`} size="lg">
      <div className={classes.form}>
        {made.data === undefined ? (
          <>
            <p>
              You get {backup === undefined ? 'a fresh' : 'this'} etcd snapshot, the key of its Secrets, the
              template, and instructions to run the cluster without Quorate. The cluster does not change. The
              export is audited and sent to your webhooks as an event.
            </p>
            <Command>{`quorate cluster export ${cluster} --dir ${cluster}-export${backup === undefined ? '' : ` --backup ${backup}`}`}</Command>
            {made.isPending && backup === undefined && (
              <Notice tone="idle">
                Taking a backup. If the control plane is down, export an earlier one.
              </Notice>
            )}
            {made.error !== null && <ProblemNotice error={made.error} />}
            <div className={classes.buttons}>
              <Button loading={made.isPending} onClick={() => made.mutate()}>
                Export
              </Button>
            </div>
          </>
        ) : (
          <Downloads archive={`${cluster}-export.zip`} {...made.data} />
        )}
      </div>
    </Dialog>
  );
}

function Downloads({ archive, snapshot, files, warnings }: ClusterExport & { readonly archive: string }) {
  const [isUsed, setUsed] = useState(false);
  const saveFiles = (): void => {
    const entries = Object.entries(files).map(([path, text]) => [path, strToU8(text)] as const);
    saveFile(archive, new Uint8Array(zipSync(Object.fromEntries(entries), OWNER_ONLY)), 'application/zip');
  };
  const saveSnapshot = (): void => {
    setUsed(true);
    // The response is an attachment, so the browser stays on this page.
    location.assign(snapshot.url);
  };
  return (
    <>
      {warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {warning}
        </Notice>
      ))}
      <p>
        Download both. Unpack the files into a private directory, put the snapshot next to README.md, and
        follow it. The snapshot link works once, within five minutes.
      </p>
      <div className={classes.buttons}>
        <Button onClick={saveFiles}>Download files</Button>
        <Button disabled={isUsed} onClick={saveSnapshot}>
          Download snapshot
        </Button>
      </div>
    </>
  );
}
