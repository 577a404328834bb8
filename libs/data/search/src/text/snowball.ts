import { createRequire } from 'node:module';
import type { Language } from './languages.ts';

type Stemmer = (word: string) => string;

const stemmers = new Map<Language, Stemmer>();

/** The Snowball stemmer of a language, which loads on first use. It takes no byte strings. */
export function snowballOf(language: Exclude<Language, 'english' | 'chinese'>): Stemmer {
  return stemmers.getOrInsertComputed(language, loadStemmer);
}

function loadStemmer(language: string): Stemmer {
  // A computed name also keeps the stemmers out of the script that every node loads.
  const name = `@orama/stemmers/${language === 'hindi' ? 'indian' : language}`;
  return (createRequire(import.meta.url)(name) as { stemmer: Stemmer }).stemmer;
}
