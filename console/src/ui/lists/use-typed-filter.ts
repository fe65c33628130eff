import { useDebouncedCallback } from '@mantine/hooks';
import { useEffect, useRef, useState } from 'react';

/** The text of a filter's input. It applies after a pause, and follows other changes, such as a link or a saved view. */
export function useTypedFilter(
  text: string,
  set: (text: string) => void,
): [typed: string, change: (typed: string) => void] {
  const [typed, setTyped] = useState(text);
  const sent = useRef(text);
  const send = useDebouncedCallback((value: string) => {
    sent.current = value;
    set(value);
  }, 150);
  useEffect(() => {
    if (text !== sent.current) {
      sent.current = text;
      setTyped(text);
    }
  }, [text]);
  const change = (value: string): void => {
    setTyped(value);
    send(value);
  };
  return [typed, change];
}
