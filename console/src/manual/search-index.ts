import MiniSearch, { type SearchResult } from 'minisearch';
import { readersOf, type Guide, type Reader } from './contents';
import { KEYWORDS } from './keywords';
import { guideUrl, urlOf } from './paths';
import { readQuestion, type Subject } from './read-question';
import { termsOf, wordsOf } from './search-terms';
import type { Section } from './sections';

export interface Match {
  readonly url: string;
  readonly title: string;
  readonly page: string;
  readonly excerpt: string;
}

export type Search = (question: string, reader?: Reader) => Match[];

interface Entry extends Omit<Match, 'excerpt'> {
  readonly id: number;
  readonly path: string;
  readonly text: string;
  readonly keywords: string;
  readonly weight: number;
  readonly readers: readonly Reader[];
}

/** How well a section matches one subject of the question, and by which terms. */
type Hit = Pick<SearchResult, 'score' | 'terms'>;

const MOST_MATCHES = 12;
/** Each further section of a page counts less, so that one page does not fill the first places. */
const SAME_PAGE = 0.8;
const EXCERPT_LENGTH = 160;
const EXCERPT_LEAD = 40;
/** What a match counts for if it is not the reader's own word. */
const SYNONYM = 0.8;
const MISSPELLING = 0.6;
const SHORTEST_MISSPELLING = 5;

/** The guides rank above runbooks, tutorials, experimental providers and measurements, and those above the reference. */
const WEIGHTS: readonly (readonly [path: RegExp, weight: number])[] = [
  [/(alerts|kubevirt|libvirt|write-a-provider|performance|tested)\.md$|^docs\/(tutorial|tour)/, 0.7],
  [/^docs\/(reference\/|architecture)/, 0.45],
  [/^(CHANGELOG|CONTRIBUTING|docs\/adr\/)/, 0.3],
];

const KEYWORDS_BY_URL = new Map(Object.entries(KEYWORDS).map(([topic, words]) => [guideUrl(topic), words]));

const weightOf = (path: string): number => WEIGHTS.find(([pattern]) => pattern.test(path))?.[1] ?? 1;

/** A section of the other guide ranks lower. An unknown reader is more often a tenant than an operator. */
function weightFor(reader: Reader | undefined, { readers }: Entry): number {
  if (readers.length === 0 || readers.includes(reader ?? 'tenant')) {
    return 1;
  }
  return reader === undefined ? 0.85 : 0.55;
}

/** Indexes in slices, so that typing stays responsive. */
export async function indexManual(
  pages: ReadonlyMap<string, readonly Section[]>,
  guides: readonly Guide[],
): Promise<Search> {
  const entries: Entry[] = [...pages]
    .flatMap(([path, sections]) =>
      sections.map(({ id, depth, title, text }) => {
        const url = depth === 1 ? urlOf(path) : `${urlOf(path)}#${id}`;
        const page = sections[0]?.title ?? path;
        const ranking = { weight: weightOf(path), readers: readersOf(guides, url) };
        return { path, url, title, page, text, keywords: KEYWORDS_BY_URL.get(url) ?? '', ...ranking };
      }),
    )
    .map((entry, id) => ({ ...entry, id }));
  const index = new MiniSearch<Entry>({
    fields: ['title', 'keywords', 'page', 'text'],
    tokenize: wordsOf,
    processTerm: termsOf,
    // A subject has terms already.
    searchOptions: {
      boost: { title: 2.5, keywords: 2.5, page: 1 },
      combineWith: 'AND',
      processTerm: (term) => term,
    },
  });
  await index.addAllAsync(entries, { chunkSize: 50 });

  return (question, reader) => {
    const subjects = readQuestion(question)
      .map((subject, at, all) => hitsFor(index, subject, at === all.length - 1))
      .filter((hits) => hits.size > 0);
    return entries
      .map((entry) => {
        const hits = subjects.flatMap((subject) => subject.get(entry.id) ?? []);
        const score = scoreOf(entry, hits, subjects.length) * entry.weight * weightFor(reader, entry);
        return { entry, score, terms: hits.flatMap(({ terms }) => terms) };
      })
      .filter(({ score }) => score > 0)
      .sort(byScore)
      .map(spreadOverPages())
      .sort(byScore)
      .slice(0, MOST_MATCHES)
      .map(({ entry: { url, title, page, text }, terms }) => ({
        url,
        title,
        page,
        excerpt: excerptOf(text, terms),
      }));
  };
}

interface Ranked {
  readonly entry: Entry;
  readonly score: number;
  readonly terms: readonly string[];
}

const byScore = (a: Ranked, b: Ranked): number => b.score - a.score;

/** Takes the matches of one question, best first. */
function spreadOverPages(): (match: Ranked) => Ranked {
  const factors = new Map<string, number>();
  return (match) => {
    const factor = factors.get(match.entry.path) ?? 1;
    factors.set(match.entry.path, factor * SAME_PAGE);
    return { ...match, score: match.score * factor };
  };
}

/** The best hit in each section. Synonyms do not add up, or a subject with many of them would outweigh the others. */
function hitsFor(index: MiniSearch<Entry>, { term, synonyms }: Subject, isLast: boolean): Map<number, Hit> {
  const weighted = (results: readonly SearchResult[], weight: number): SearchResult[] =>
    // MiniSearch adds the scores of a wording's terms, and multiplies the sum by their number.
    results.map((result) => ({ ...result, score: (weight * result.score) / result.queryTerms.length ** 2 }));
  // The reader may still be typing the last word.
  const known = [
    ...index.search(term, { prefix: isLast }),
    ...synonyms.flatMap((wording) => weighted(index.search(wording.join(' ')), SYNONYM)),
  ];
  const isMisspelled = known.length === 0 && term.length >= SHORTEST_MISSPELLING;
  const results = isMisspelled ? weighted(index.search(term, { fuzzy: 0.2 }), MISSPELLING) : known;
  return new Map(results.sort((a, b) => a.score - b.score).map((hit) => [hit.id as number, hit]));
}

/** No word is required, but a section gains with its share of the subjects, and if they make up its title. */
function scoreOf({ title }: Entry, hits: readonly Hit[], subjects: number): number {
  if (hits.length === 0) {
    return 0;
  }
  const matched = new Set(hits.flatMap(({ terms }) => terms));
  const titleWords = wordsOf(title)
    .map(termsOf)
    .filter((terms) => terms.length > 0);
  const inTitle = titleWords.filter((terms) => terms.some((term) => matched.has(term))).length;
  const sum = hits.reduce((total, { score }) => total + score, 0);
  return sum * (hits.length / subjects) * (1 + inTitle / (titleWords.length + 1) / 2);
}

/** The text around the first matching term, in whole words. */
function excerptOf(text: string, terms: readonly string[]): string {
  // Terms consist of letters and digits, so they need no escaping.
  const at = text.search(new RegExp(`\\b(${terms.join('|')})`, 'i'));
  const start = at <= EXCERPT_LEAD ? 0 : text.lastIndexOf(' ', at - EXCERPT_LEAD) + 1;
  const end = `${text} `.indexOf(' ', Math.min(start + EXCERPT_LENGTH, text.length));
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}
