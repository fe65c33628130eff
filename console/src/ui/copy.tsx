import { ActionIcon, UnstyledButton } from '@mantine/core';
import { useClipboard } from '@mantine/hooks';
import { Fragment } from 'react';
import classes from './copy.module.css';
import { IconCheck, IconCopy } from './icons';

export function CopyText({ text, shown = text }: { text: string; shown?: string }) {
  const { copy, copied } = useClipboard({ timeout: 1500 });
  return (
    <UnstyledButton
      className={classes.text}
      onClick={() => copy(text)}
      aria-label={copied ? 'Copied' : `Copy ${text}`}
      title="Copy"
      data-copied={copied || undefined}
    >
      {/* Lets hostnames wrap at dots. */}
      {shown.split(/(?<=\.)/).map((part, index) => (
        <Fragment key={index}>
          {part}
          <wbr />
        </Fragment>
      ))}
    </UnstyledButton>
  );
}

export function Command({ children, what = 'command' }: { children: string; what?: string }) {
  const { copy, copied } = useClipboard({ timeout: 1500 });
  return (
    <div className={classes.command}>
      <pre tabIndex={0}>
        <code>{children}</code>
      </pre>
      <ActionIcon
        variant="subtle"
        color="gray"
        onClick={() => copy(children)}
        aria-label={copied ? 'Copied' : `Copy ${what}`}
      >
        {copied ? <IconCheck size={15} /> : <IconCopy size={15} />}
      </ActionIcon>
    </div>
  );
}
