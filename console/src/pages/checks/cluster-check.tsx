import { Button, SegmentedControl, TextInput } from '@mantine/core';
import { useEffect, useRef, useState } from 'react';
import { runCheck, type ClusterCheck } from '../../api/checks';
import { SHOWS_ERROR, useWrite } from '../../api/mutation';
import { ActionButton, refusalOf } from '../../ui/forms/action-button';
import { Dialog } from '../../ui/forms/dialog';
import { Notice } from '../../ui/notice';
import { ProblemNotice } from '../../ui/problem-notice';
import { Glyph } from '../../ui/state';
import { TimedText } from '../../ui/time';
import type { ClusterContext } from '../clusters/cluster-context';
import classes from '../clusters/cluster.module.css';
import form from '../../ui/forms/confirm-dialog.module.css';

const MINUTES = ['5', '15', '30'];
const TONES = { running: 'busy', passed: 'ok', failed: 'bad', 'not-run': 'warn', skipped: 'idle' } as const;
const TITLES = {
  dns: 'DNS',
  'kubernetes-service': 'The kubernetes Service',
  'worker-traffic': 'Traffic between workers',
  logs: 'Logs',
  exec: 'Exec',
} as const;

export function CheckButton({ context }: { context: ClusterContext }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <ActionButton
        look="plain"
        refused={refusalOf(context.found, 'check')}
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        Check cluster
      </ActionButton>
      {isOpen && <CheckDialog context={context} onClose={() => setOpen(false)} />}
    </>
  );
}

function CheckDialog({ context, onClose }: { context: ClusterContext; onClose: () => void }) {
  const [image, setImage] = useState('');
  const [minutes, setMinutes] = useState('5');
  const [progress, setProgress] = useState('');
  const stopped = useRef<AbortController>(null);
  useEffect(() => () => stopped.current?.abort(), []);
  const check = useWrite({
    meta: SHOWS_ERROR,
    mutationFn: () => {
      stopped.current = new AbortController();
      setProgress('Choosing workers.');
      const body = {
        timeoutSeconds: Number(minutes) * 60,
        ...(image.trim() !== '' && { image: image.trim() }),
      };
      return runCheck(context, body, setProgress, stopped.current.signal);
    },
  });
  return (
    <Dialog
      onClose={onClose}
      closeOnClickOutside={!check.isPending}
      title={`Check ${context.cluster}`}
      size="lg"
    >
      <div className={form.form}>
        <p>
          The check runs a short-lived pod on up to two workers, in the default namespace. It tests DNS, the
          kubernetes Service, traffic between workers, logs and exec. Closing this dialog stops it.
        </p>
        <TextInput
          label="BusyBox image"
          description="Leave it empty to pull from registry.k8s.io."
          value={image}
          onChange={(event) => setImage(event.currentTarget.value)}
        />
        <div className={form.buttons}>
          <SegmentedControl
            aria-label="Time limit"
            value={minutes}
            onChange={setMinutes}
            data={MINUTES.map((value) => ({ value, label: `Up to ${value} min` }))}
          />
          <Button loading={check.isPending} onClick={() => check.mutate()}>
            Run check
          </Button>
        </div>
        {check.error !== null && <ProblemNotice error={check.error} />}
        <div role="status">
          {check.isPending && <Notice tone="busy">{progress}</Notice>}
          {check.data !== undefined && <Report report={check.data} />}
        </div>
      </div>
    </Dialog>
  );
}

function Report({ report }: { report: ClusterCheck }) {
  return (
    <>
      <Notice tone={TONES[report.status]}>
        <strong>{report.message}</strong>
        {report.cause !== undefined && <p>{report.cause}</p>}
      </Notice>
      {report.warnings?.map((warning) => (
        <Notice key={warning} tone="warn">
          {warning}
        </Notice>
      ))}
      {report.status !== 'not-run' && (
        <ul className={classes.list}>
          {report.checks.map(({ name, status, message, cause }) => (
            <li key={name}>
              <Glyph tone={TONES[status]} />
              <div className={classes.description}>
                <strong>
                  {TITLES[name]}: {status}
                </strong>
                <span className="q-dim">
                  <TimedText text={message} />
                </span>
                {cause !== undefined && <span>Likely cause: {cause}</span>}
              </div>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
