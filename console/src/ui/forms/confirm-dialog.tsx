/** The dialog that confirms an action. It can have fields, and can require a reason or the resource's name. */
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Button, TextInput } from '@mantine/core';
import { Notice } from '../notice';
import { ProblemNotice } from '../problem-notice';
import { type ButtonChoices, ActionButton } from './action-button';
import { Dialog, type DialogMark } from './dialog';
import { type Fields, useRequestForm } from './use-request-form';
import classes from './confirm-dialog.module.css';
import { SetBlocked } from './use-blocking';
import { useUnsavedInput } from './use-unsaved-input';

export interface ConfirmProps<V> extends DialogMark {
  readonly title: string;
  readonly label: string;
  /** For the button that closes the dialog, where "Cancel" could be taken for the action. */
  readonly closeLabel?: string;
  readonly isDanger?: boolean;
  /** `private` says that no tenant reads the reason. */
  readonly needsReason?: boolean | 'private';
  readonly isWide?: boolean;
  /** The action cannot be confirmed yet, for a reason that the dialog's content shows. */
  readonly isBlocked?: boolean | ((values: V) => boolean);
  /** The content has input of its own, beside the dialog's fields. */
  readonly hasInput?: boolean;
  /** The name the user must type to confirm. */
  readonly name?: string | undefined;
  /** The first values of the dialog's own fields. */
  readonly initial?: V;
  readonly act: (given: { values: V; reason: string }) => Promise<unknown>;
  /** Replaces the form if the action is not possible, or became obsolete while the dialog was open. */
  readonly instead?: ReactNode;
  readonly children?: ReactNode | ((fields: Fields<V>) => ReactNode);
}
type DialogProps<V> = ConfirmProps<V> & { readonly close: () => void };

export function ConfirmDialog<V extends object>(props: DialogProps<V>) {
  const { title, close, instead } = props;
  return (
    <Dialog
      data-dialog={props['data-dialog']}
      onClose={close}
      title={title}
      size={props.isWide === true ? 'xl' : 'md'}
    >
      {instead === undefined ? (
        <Question {...props} />
      ) : (
        <div className={classes.form}>
          {typeof instead === 'string' ? <Notice tone="idle">{instead}</Notice> : instead}
          <div className={classes.footer}>
            <div className={classes.buttons}>
              <Button data-autofocus onClick={close}>
                Close
              </Button>
            </div>
          </div>
        </div>
      )}
    </Dialog>
  );
}

const PUBLIC_REASON = 'Visible to other users and recorded in the audit log.';
const PRIVATE_REASON = 'Recorded in the platform’s audit log. Tenants do not see it.';

function Question<V extends object>(props: DialogProps<V>) {
  const { children, label, isDanger, needsReason = false, name, initial, act, close } = props;
  const [typed, setTyped] = useState('');
  const [isContentBlocked, setContentBlocked] = useState(false);
  const form = useRequestForm({ ...(initial as V), reason: '' }, async ({ reason, ...values }) => {
    await act({ values: values as V, reason: reason.trim() });
    close();
  });
  useUnsavedInput(props.hasInput === true);
  const isBlocked = typeof props.isBlocked === 'function' ? props.isBlocked(form.values) : props.isBlocked;
  return (
    <form className={classes.form} autoComplete="off" onSubmit={form.submit}>
      <SetBlocked value={setContentBlocked}>
        {typeof children === 'function' ? children(form) : children}
      </SetBlocked>
      {form.error !== null && <Refusal error={form.error} />}
      <div className={classes.footer}>
        {needsReason !== false && (
          <TextInput
            data-autofocus
            label="Reason"
            description={needsReason === 'private' ? PRIVATE_REASON : PUBLIC_REASON}
            maxLength={300}
            required
            {...form.field('reason')}
          />
        )}
        {name !== undefined && (
          <TextInput
            data-autofocus={needsReason === false}
            label={`Type ${name} to confirm`}
            value={typed}
            onChange={(event) => setTyped(event.currentTarget.value)}
            required
          />
        )}
        <div className={classes.buttons}>
          <Button variant="default" onClick={close}>
            {props.closeLabel ?? 'Cancel'}
          </Button>
          <Button
            type="submit"
            color={isDanger === true ? 'red' : undefined}
            loading={form.isPending}
            disabled={isBlocked === true || isContentBlocked || (name !== undefined && typed !== name)}
          >
            {label}
          </Button>
        </div>
      </div>
    </form>
  );
}

/** In a long dialog, the refusal would otherwise appear below what is in view, and the button would seem to do nothing. */
function Refusal({ error }: { error: Error }) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    element.current?.scrollIntoView({ block: 'center' });
  }, [error]);
  return (
    <div ref={element}>
      <ProblemNotice error={error} />
    </div>
  );
}

/** A button that opens its confirmation. Its text is the dialog's label with an ellipsis, unless `text` is set. */
export function ConfirmButton<V extends object>({
  text,
  look,
  refused,
  ...dialog
}: ConfirmProps<V> & ButtonChoices & { readonly text?: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <ActionButton look={look} refused={refused} aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {text ?? `${dialog.label}…`}
      </ActionButton>
      {isOpen && <ConfirmDialog {...dialog} close={() => setOpen(false)} />}
    </>
  );
}
