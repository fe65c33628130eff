/** The value of a field for a whole number. An emptied field is not 0. */
export type Count = number | '';

export const countOf = (value: number | string): Count => (value === '' ? value : Number(value));
