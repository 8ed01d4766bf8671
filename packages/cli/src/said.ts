/* Adapts library messages for the terminal, and removes secrets from them. */

/** Maps API names in library messages to their CLI equivalents. */
const names: Readonly<Record<string, string>> = {
  'with keepsReturned': 'with --keeps-returned',
  '`stages: []`': '--no-stages',
  'raise the limit': 'raise --limit',
  maxRedrives: '--max-redrives',
  '`schema.migrate()` of the storage': '`litebus migrate`',
}

/** Replaces API names in a library message with the matching CLI options and commands. */
export function inOptions(text: string): string {
  return Object.entries(names).reduce((said, [name, option]) => said.replaceAll(name, option), text)
}

/**
 * Masks passwords, since a misplaced argument may be a connection string. The `user:password` placeholder of usage
 * examples is kept.
 */
export function masked(text: string): string {
  return text
    .replaceAll(/\/\/(?!user:password@)[^/:\s']*:\S*@/gu, '//***@')
    .replaceAll(/(SharedAccessKey|password|pwd)=[^;&\s']+/giu, '$1=***')
}

/** Masks secrets as whole words only: masking a short password inside other words would reveal it. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  const isInWord = (character = ' '): boolean => /[\p{L}\p{N}_]/u.test(character)
  return secrets.reduce(
    (safe, secret) =>
      safe.replaceAll(secret, (found, at: number, whole: string) =>
        isInWord(whole[at - 1]) || isInWord(whole[at + found.length]) ? found : '***',
      ),
    text,
  )
}
