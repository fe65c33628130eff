import { Button, SegmentedControl } from '@mantine/core';
import { useState } from 'react';
import { unwrap, api } from '../../api/client';
import { SHOWS_ERROR, useWrite } from '../../api/mutation';
import { giveUp } from '../../api/write-attempts';
import { GetTheCli } from '../../shell/get-the-cli';
import { Command } from '../../ui/copy';
import { ActionButton, refusalOf } from '../../ui/forms/action-button';
import { Dialog } from '../../ui/forms/dialog';
import { Notice } from '../../ui/notice';
import { ProblemNotice } from '../../ui/problem-notice';
import { saveFile } from '../../ui/save-file';
import { Moment } from '../../ui/time';
import type { ClusterContext } from './cluster-context';
import classes from '../../ui/forms/confirm-dialog.module.css';

const HOURS = { '1': '1 hour', '8': '8 hours', '12': '12 hours' };

export function Kubeconfig({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const [isOpen, setOpen] = useState(false);
  const [hours, setHours] = useState('1');
  const issue = useWrite({
    meta: SHOWS_ERROR,
    mutationFn: () =>
      unwrap(
        api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}/kubeconfig', {
          params: { path: { tenant, cluster } },
          body: { ttlSeconds: Number(hours) * 3600, breakGlass: false },
        }),
      ),
    onSuccess: ({ kubeconfig }) => saveFile(`${cluster}.kubeconfig`, kubeconfig, 'application/yaml'),
  });
  return (
    <>
      <ActionButton
        look="plain"
        refused={refusalOf(found, 'kubeconfig')}
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        Kubeconfig
      </ActionButton>
      {isOpen && (
        <Dialog
          onClose={() => {
            setOpen(false);
            giveUp(issue.error);
            issue.reset();
          }}
          title={`Kubeconfig for ${cluster}`}
          size="lg"
        >
          <div className={classes.form}>
            <p>
              On your workstation, use a kubeconfig that contains no secrets and renews its certificate
              automatically. It needs <GetTheCli>the CLI</GetTheCli>.
            </p>
            <Command>{`quorate cluster kubeconfig ${cluster} --merge`}</Command>
            <p>
              Or download a temporary, standalone kubeconfig. Anyone who has it acts as you, with your role.
              It ends when you sign out.
            </p>
            <div className={classes.buttons}>
              <SegmentedControl
                aria-label="Valid for"
                value={hours}
                onChange={setHours}
                data={Object.entries(HOURS).map(([value, label]) => ({ value, label }))}
              />
              <Button loading={issue.isPending} onClick={() => issue.mutate()}>
                Download
              </Button>
            </div>
            {issue.data?.warning !== undefined && <Notice tone="warn">{issue.data.warning}</Notice>}
            {issue.error !== null && <ProblemNotice error={issue.error} />}
            {issue.data !== undefined && (
              <Notice tone="ok">
                <span>
                  Saved as {cluster}.kubeconfig, valid until <Moment at={issue.data.expiresAt} />
                </span>
              </Notice>
            )}
          </div>
        </Dialog>
      )}
    </>
  );
}
