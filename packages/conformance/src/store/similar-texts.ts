/**
 * Different texts that common collations treat as equal. The default collations of MySQL, MariaDB and SQL Server ignore
 * case, and some of them also ignore accents or trailing spaces. A store that compares keys in this way takes the second
 * of two different messages for a duplicate, and drops it.
 */
export const similarTexts: readonly string[] = [
  'resume',
  'Resume',
  'resume ',
  // The same accent as one character, and as a letter with a combining mark.
  'resum\u00e9',
  'resume\u0301',
  // Some collations give all characters outside the Basic Multilingual Plane the same weight.
  'resume\u{1f363}',
  'resume\u{1f37a}',
]
