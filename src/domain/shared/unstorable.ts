/** NUL and unpaired surrogates: valid in JSON and YAML, but not in PostgreSQL text. */
export const UNSTORABLE = /[\0\p{Cs}]/u;
