import { NumberInput, type NumberInputProps } from '@mantine/core';
import type { Fields } from './use-request-form';
import { countOf } from './count';

export const GIB = 2 ** 30;

export const CountInput = ({ onChange, ...input }: NumberInputProps) => (
  <NumberInput
    required
    min={0}
    allowDecimal={false}
    {...input}
    onChange={(value) => onChange?.(countOf(value))}
  />
);

/** Shows a value in bytes as GiB. It keeps its own text, so that a fraction can be typed. */
export const GibInput = ({ value, onChange, ...input }: NumberInputProps) => (
  <NumberInput
    required
    min={1}
    {...input}
    defaultValue={Number(value) / GIB}
    onChange={(gib) => onChange?.(Math.round(Number(gib) * GIB))}
  />
);

/** Splits names that are separated by commas or spaces. */
export const namesIn = (text: string): string[] => text.split(/[\s,]+/).filter((name) => name !== '');

export const DEFAULT_SHAPE = { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB };

/** The resources of one machine. */
export const ShapeFields = ({ field }: Pick<Fields<typeof DEFAULT_SHAPE>, 'field'>) => (
  <>
    <CountInput label="CPUs" min={1} {...field('cpus')} />
    <GibInput label="Memory (GiB)" {...field('memoryBytes')} />
    <GibInput label="Disk (GiB)" {...field('diskBytes')} />
  </>
);

export const DEFAULT_CLASS_SHAPE = { ...DEFAULT_SHAPE, dataDiskBytes: 0 };

/** The resources of a class's machines, which can have a data disk. */
export const ClassShapeFields = ({ field }: Pick<Fields<typeof DEFAULT_CLASS_SHAPE>, 'field'>) => (
  <>
    <ShapeFields field={field} />
    <GibInput label="Data disk (GiB, 0 for none)" required={false} min={0} {...field('dataDiskBytes')} />
  </>
);

/** The request for a class without a data disk omits the field. */
export const classBody = <T extends { dataDiskBytes: number }>({
  dataDiskBytes,
  ...values
}: T): Omit<T, 'dataDiskBytes'> & { dataDiskBytes?: number } => ({
  ...values,
  ...(dataDiskBytes > 0 && { dataDiskBytes }),
});
