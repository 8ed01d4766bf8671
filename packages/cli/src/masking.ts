/* Removes secrets from what the CLI prints. */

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
