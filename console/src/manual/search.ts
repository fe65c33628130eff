/** This chunk has the text of the whole manual, so it loads only with the first search. */
import type { Reader } from './contents';
import { loadGuides } from './pages';
import { byPath } from './paths';
import { indexManual, type Match } from './search-index';
import type { Section } from './sections';

// vite.config.mts implements this query.
const SECTIONS = import.meta.glob<Section[]>(
  ['../../../docs/**/*.md', '../../../{README,CHANGELOG,CONTRIBUTING,SECURITY}.md'],
  { query: '?sections', import: 'default', eager: true },
);
const indexed = loadGuides().then((guides) => indexManual(byPath(SECTIONS), guides));

export const searchManual = async (query: string, reader?: Reader): Promise<Match[]> =>
  (await indexed)(query, reader);
