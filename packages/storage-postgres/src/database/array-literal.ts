/** Formats a PostgreSQL array literal of numbers, booleans or ids, which need no quotes. */
export function plainArray(values: readonly (string | number | boolean)[]): string {
  return `{${values.join(',')}}`
}

/**
 * Formats a PostgreSQL text array literal. The driver scans each string twice, which is a large part of a batch's cost.
 */
export function textArray(values: readonly (string | null)[]): string {
  let literal = ''
  for (const value of values)
    literal += `${literal === '' ? '{' : ','}${value === null ? 'NULL' : quoted(value)}`
  return literal === '' ? '{}' : `${literal}}`
}

/**
 * `JSON.stringify` escapes the same two characters several times faster. It is safe unless the text has control
 * characters or lone surrogates, and no store accepts the latter.
 */
function quoted(text: string): string {
  if (!special.test(text)) return `"${text}"`
  return control.test(text) ? `"${text.replaceAll(allSpecial, '\\$&')}"` : JSON.stringify(text)
}

const special = /["\\]/
const allSpecial = /["\\]/g
const control = /[^\u0020-\uffff]/
