import { useForm, type GetInputPropsReturnType } from '@mantine/form';
import { type SyntheticEvent, useState } from 'react';
import { useAction, SHOWS_ERROR } from '../../api/mutation';
import { asProblem, type Violation, fieldOf } from '../../api/problem';
import { fieldSentence } from '../problem-notice';
import { useUnsavedInput } from './use-unsaved-input';

export interface Fields<V> {
  readonly values: V;
  /** The props that bind an input to a value. Name it after its request field, so that it shows the server's error. */
  readonly field: (name: keyof V & string) => GetInputPropsReturnType;
}

interface RequestForm<V, T> extends Fields<V> {
  readonly submit: (event: SyntheticEvent<HTMLFormElement>) => void;
  readonly set: <K extends keyof V & string>(name: K, value: V[K]) => void;
  readonly isPending: boolean;
  readonly result: T | undefined;
  /** The error of the last request, unless the fields show all of it. */
  readonly error: Error | null;
}

export function useRequestForm<V extends object, T>(
  initial: V,
  send: (values: V) => Promise<T>,
): RequestForm<V, T> {
  const form = useForm({ initialValues: initial as Record<string, unknown> });
  const request = useAction(send, SHOWS_ERROR);
  const [error, setError] = useState<Error | null>(null);
  const values = form.values as V;
  const [first] = useState(initial);
  useUnsavedInput(JSON.stringify(values) !== JSON.stringify(first));
  const show = (failure: Error, element: HTMLFormElement): void => {
    const errors = asProblem(failure).violations.map((violation) => errorOfInput(violation, element));
    form.setErrors(Object.fromEntries(errors.filter((one) => one !== undefined)));
    setError(errors.length > 0 && !errors.includes(undefined) ? null : failure);
  };
  return {
    values,
    field: (name) =>
      typeof values[name] === 'boolean'
        ? form.getInputProps(name, { type: 'checkbox' })
        : { ...form.getInputProps(name), errorProps: { role: 'alert' } },
    submit: (event) => {
      const element = event.currentTarget;
      event.preventDefault();
      form.clearErrors();
      setError(null);
      request.mutate(values, { onError: (failure) => show(failure, element) });
    },
    set: (name, value) => form.setValues({ [name]: value }),
    isPending: request.isPending,
    result: request.data,
    error,
  };
}

/** Finds the input of the innermost field in the violation's path, such as `labels` for `/labels/site`. */
function errorOfInput(violation: Violation, form: HTMLFormElement): [name: string, text: string] | undefined {
  const inputs = [...form.querySelectorAll<HTMLInputElement>('input[data-path], select[data-path]')];
  const names = fieldOf(violation) === undefined ? [] : violation.path.split('/').reverse();
  const [input] = names.flatMap((name) => inputs.filter(({ dataset }) => dataset.path === name));
  const label = input?.labels?.[0]?.textContent.replace(/ \*$/, '');
  return label === undefined ? undefined : [input?.dataset.path ?? '', fieldSentence(label, violation)];
}
