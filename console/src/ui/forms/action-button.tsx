/** Buttons and menu items that explain why they are disabled. */
import { Button, Menu, Tooltip, type ButtonProps } from '@mantine/core';
import type { MouseEventHandler, ReactNode } from 'react';
import { Link } from 'react-router';
import { plainRefusal } from '../../api/console-help';
import { useAction } from '../../api/mutation';
import { Note } from '../lists/plain-table';
import { withLocalTimes } from '../time';

/** The action permissions included in API objects. */
export interface ActionPermissions {
  readonly allowedActions: readonly string[];
  readonly refusedActions: readonly { readonly action: string; readonly reason: string }[];
}

/** Returns the denial reason, or undefined if the action is allowed. */
export function refusalOf(
  { allowedActions, refusedActions }: ActionPermissions,
  action: string,
): string | undefined {
  return allowedActions.includes(action)
    ? undefined
    : plainRefusal(
        refusedActions.find((refused) => refused.action === action)?.reason ?? 'This action is not available',
      );
}

const LOOKS = {
  primary: {},
  plain: { variant: 'default' },
  danger: { variant: 'outline', color: 'red' },
  section: { variant: 'default', size: 'xs' },
  row: { variant: 'subtle', size: 'xs' },
} as const;

export interface ButtonChoices {
  /** The reason the button is disabled, if any. */
  readonly refused: string | undefined;
  readonly look?: keyof typeof LOOKS | undefined;
}

interface ActionButtonProps extends Pick<ButtonProps, 'loading' | 'leftSection'>, ButtonChoices {
  readonly onClick?: () => void;
  readonly type?: 'submit';
  readonly 'aria-haspopup'?: 'dialog';
  readonly children: ReactNode;
}

/** A button that stays focusable when disabled, so keyboard users can read the reason. */
export function ActionButton({ refused, look = 'primary', onClick, children, ...button }: ActionButtonProps) {
  const isRefused = refused !== undefined;
  const press: MouseEventHandler = (event) => {
    if (isRefused) {
      event.preventDefault();
    } else {
      onClick?.();
    }
  };
  return (
    <Tooltip
      label={withLocalTimes(refused)}
      disabled={!isRefused}
      events={{ hover: true, focus: true, touch: true }}
    >
      <Button
        {...LOOKS[look]}
        {...button}
        data-disabled={isRefused || undefined}
        aria-disabled={isRefused}
        onClick={press}
      >
        {children}
        {isRefused && <span className="q-hidden">, unavailable: {withLocalTimes(refused)}</span>}
      </Button>
    </Tooltip>
  );
}

/** A link to the page of an action. It is a disabled button for those who may not take that. */
export function ActionLink({
  to,
  refused,
  look = 'primary',
  ...button
}: Pick<ActionButtonProps, 'refused' | 'look' | 'leftSection' | 'children'> & { readonly to: string }) {
  return refused === undefined ? (
    <Button component={Link} to={to} {...LOOKS[look]} {...button} />
  ) : (
    <ActionButton refused={refused} look={look} {...button} />
  );
}

export function ActionItem({
  refused,
  onClick,
  children,
  danger = false,
}: {
  refused: string | undefined;
  onClick: () => void;
  children: ReactNode;
  danger?: boolean;
}) {
  const isRefused = refused !== undefined;
  return (
    <Menu.Item
      color={danger && !isRefused ? 'red' : undefined}
      aria-disabled={isRefused}
      closeMenuOnClick={!isRefused}
      onClick={() => {
        if (!isRefused) {
          onClick();
        }
      }}
      opacity={isRefused ? 0.75 : undefined}
    >
      {children}
      {isRefused && <Note>{refused}</Note>}
    </Menu.Item>
  );
}

/** A button that sends its request at once. */
export function RequestButton({
  act,
  loading,
  ...button
}: ActionButtonProps & { act: () => Promise<unknown> }) {
  const { mutate, isPending } = useAction(act);
  return <ActionButton {...button} loading={isPending || loading} onClick={() => mutate()} />;
}
