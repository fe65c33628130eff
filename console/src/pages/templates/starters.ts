/** Starter templates, bundled from templates/. */
const files = import.meta.glob<string>('../../../../templates/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});

export interface Starter {
  readonly name: string;
  /** The first phrase of the template's opening comment. */
  readonly about: string;
  /** The prerequisite in the template's `# First:` comment. */
  readonly first: string | undefined;
  readonly text: string;
}

const ORDER = ['managed-xs', 'managed-ha', 'managed-workers', 'own-machines'];
const rank = ({ name }: Starter): number => (ORDER.includes(name) ? ORDER.indexOf(name) : ORDER.length);

export const STARTERS: readonly Starter[] = Object.entries(files)
  .map(([path, text]) => ({
    name: path.replace(/^.*\//, '').replace('.yaml', ''),
    about: /^# (.*?)[.:]/.exec(text)?.[1] ?? '',
    first: /^# First: ([^(\n]*) \(/m.exec(text)?.[1],
    // The opening comment describes the file, and would stay in the cluster's template.
    text: text.replace(/^(#.*\n)+/, ''),
  }))
  // The reference documents every field, and is no cluster to start from.
  .filter(({ name }) => name !== 'reference')
  .sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
