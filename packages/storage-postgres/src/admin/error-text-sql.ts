import { statusCodePattern } from '@litebus/core/internal'

/** The last error text of a dead letter `x`. Under the C collation, `\w` and `\d` match only ASCII, as in JavaScript. */
export const lastError = `((x.failures -> -1 ->> 'm') collate "C")`

/** SQL for `normalizeError`. The inner call also puts a `*` after each status code, which the outer one removes. */
export function normalized(text: string): string {
  const masked = String.raw`regexp_replace(${text}, $re$(?<![\w-])(${statusCodePattern})|[\w-]*\d[\w-]*$re$, $re$\1*$re$, 'gi')`
  return String.raw`regexp_replace(${masked}, $re$(?<=\d)\*$re$, '', 'g')`
}

/**
 * Masks most ids and numbers, but nothing that could be a status code, and so does not change the result of
 * {@link normalized}. Without capture groups it is several times faster, and it leaves few distinct texts to normalize.
 */
export function roughlyMasked(text: string): string {
  // A status code has three digits and follows a space.
  const masked = String.raw`regexp_replace(${text}, $re$[\w-]*\d[\w-]{3,}|(?<![\w -])[\w-]*\d[\w-]*$re$, '*', 'g')`
  // Before that space is a colon, or the last letter of a keyword of `statusCodePattern`.
  return String.raw`regexp_replace(${masked}, $re$(?<![:depsDEPS]) \d[\w-]*$re$, ' *', 'g')`
}
