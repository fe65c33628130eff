export const WRITER_KINDS = ['file', 'terraform', 'console', 'command'] as const;
export type WriterKind = (typeof WRITER_KINDS)[number];

/** One write of a cluster's template. */
export interface Writer {
  readonly kind: WriterKind;
  /** The user or token. */
  readonly by: string;
  /** ISO 8601. */
  readonly at: string;
  /** Only for a file: its name as the client gave it. */
  readonly fileName?: string | undefined;
}

/** A file and Terraform send their own copy of the template. The console and commands edit the stored one. */
export const hasOwnCopy = (kind: WriterKind | undefined): boolean => kind === 'file' || kind === 'terraform';

/** The writer of an edit that the server makes in the stored template, whichever client asks for it. */
export const editorOf = (kind: WriterKind | undefined): WriterKind => (kind === 'console' ? kind : 'command');
