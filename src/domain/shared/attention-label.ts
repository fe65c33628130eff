/** One word for what keeps a cluster from going on, in the lists of the CLI and the console. */
export function attentionLabel({ cause, halted }: { cause: string | null; halted: boolean }): string {
  if (halted) {
    return 'Halted';
  }
  return cause === 'Aborted' ? 'Aborted' : 'Blocked';
}
