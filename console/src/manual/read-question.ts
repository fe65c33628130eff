/** Splits a question into the things that it asks about. */
import { isFiller, stemOf, wordsOf } from './search-terms';
import { SYNONYMS } from './synonyms';

/** A section matches a wording if it has all of its terms. */
type Wording = readonly string[];

export interface Subject {
  /** One word of the question. */
  readonly term: string;
  /** The manual's wordings for that word, and for the phrases that it is part of. */
  readonly synonyms: readonly Wording[];
}

const phrasesIn = (list: string): string[][] => list.split(', ').map(wordsOf);

const PHRASES = SYNONYMS.flatMap(([asked, written]) =>
  phrasesIn(asked).map((words) => ({
    stems: words.map(stemOf),
    wordings: phrasesIn(written).map((wording) => wording.filter((word) => !isFiller(word)).map(stemOf)),
  })),
);

/** This asks whether a feature exists, and not about support sessions. */
const DOES_IT_SUPPORT = /\b(does|do) \w+ support\b/i;

export function readQuestion(question: string): Subject[] {
  const words = wordsOf(question.replace(DOES_IT_SUPPORT, ''));
  const stems = words.map(stemOf);
  const found = stems.flatMap((_, start) =>
    PHRASES.filter((phrase) => phrase.stems.every((stem, at) => stem === stems[start + at])).map(
      (phrase) => ({ start, end: start + phrase.stems.length, wordings: phrase.wordings }),
    ),
  );
  // A word of the question would otherwise count again as the synonym of another.
  const isNotAsked = (wording: Wording): boolean => !wording.every((term) => stems.includes(term));
  const subjects = words.flatMap((word, at) => {
    const synonyms = found.filter(({ start, end }) => start <= at && at < end).flatMap((p) => p.wordings);
    return isFiller(word) ? [] : [{ term: stemOf(word), synonyms: synonyms.filter(isNotAsked) }];
  });
  return [...new Map(subjects.map((subject) => [subject.term, subject])).values()];
}
