/** This chunk has the text of the whole manual, so it loads only with the first search. */
import { byPath } from './paths';
import { indexManual, type Match } from './search-index';
import type { Section } from './sections';

// vite.config.mts implements this query.
const SECTIONS = import.meta.glob<Section[]>(
  ['../../../docs/**/*.md', '../../../{README,CHANGELOG,CONTRIBUTING,SECURITY}.md'],
  { query: '?sections', import: 'default', eager: true },
);
const indexed = indexManual(byPath(SECTIONS));

export const searchManual = async (query: string): Promise<Match[]> => (await indexed)(query);
