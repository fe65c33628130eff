import { TextInput } from '@mantine/core';
import { useState } from 'react';

interface LabelFilterProps {
  readonly label: string;
  readonly placeholder: string;
  readonly text: string | undefined;
  readonly set: (text: string | undefined) => void;
}

/** It applies on Enter or when it loses the focus, because a selector that is half typed is not valid. */
export function LabelFilter({ label, placeholder, text = '', set }: LabelFilterProps) {
  const [draft, setDraft] = useState<string>();
  const apply = (): void => {
    if (draft !== undefined) {
      set(draft.trim() || undefined);
      setDraft(undefined);
    }
  };
  return (
    <TextInput
      aria-label={label}
      placeholder={placeholder}
      value={draft ?? text}
      onChange={({ target }) => setDraft(target.value)}
      onKeyDown={({ key, nativeEvent }) => key === 'Enter' && !nativeEvent.isComposing && apply()}
      onBlur={apply}
    />
  );
}

export const SelectorFilter = (props: Pick<LabelFilterProps, 'text' | 'set'>) => (
  <LabelFilter label="Label selector" placeholder="Labels: team=shop" {...props} />
);
