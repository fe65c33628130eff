import { CloseButton, TextInput } from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import { useRef } from 'react';
import { isDialogOpen } from '../forms/use-topmost';
import { IconSearch } from '../icons';
import { useTypedFilter } from './use-typed-filter';

interface SearchProps {
  readonly label: string;
  readonly placeholder: string;
  readonly text: string;
  readonly set: (text: string) => void;
  readonly className?: string | undefined;
}

export function Search({ label, placeholder, text, set, className }: SearchProps) {
  const input = useRef<HTMLInputElement>(null);
  const [typed, change] = useTypedFilter(text, set);
  useHotkeys([['/', () => !isDialogOpen() && input.current?.focus()]]);
  return (
    <TextInput
      ref={input}
      className={className}
      aria-label={label}
      placeholder={placeholder}
      leftSection={<IconSearch size={15} aria-hidden />}
      rightSection={typed !== '' && <CloseButton size="sm" aria-label="Clear" onClick={() => change('')} />}
      value={typed}
      onChange={(event) => change(event.currentTarget.value)}
    />
  );
}
