import { statusCodePattern } from '@litebus/core/internal'

/** The last error text of a dead letter `x`. Under the C collation, `\w` and `\d` match only ASCII, as in JavaScript. */
export const lastError = `((x.failures -> -1 ->> 'm') collate "C")`

/** SQL for `normalizeError`. The inner call also puts a `*` after each status code, which the outer one removes. */
export function normalized(text: string): string {
  const masked = String.raw`regexp_replace(${text}, $re$(?<![\w-])(${statusCodePattern})|[\w-]*\d[\w-]*$re$, $re$\1*$re$, 'gi')`
  return String.raw`regexp_replace(${masked}, $re$(?<=\d)\*$re$, '', 'g')`
}

/**
 * Masks most ids, but no status codes, and so does not change the result of {@link normalized}. It is several
 * times faster, and leaves few distinct texts to normalize.
 */
export function withoutLongIds(text: string): string {
  return String.raw`regexp_replace(${text}, $re$[\w-]*\d[\w-]{3,}$re$, '*', 'g')`
}
