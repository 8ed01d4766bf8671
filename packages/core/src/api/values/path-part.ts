/** Map keys can be payload data (an address, a token), so only keys that look like field names are shown. */
export function pathPart(key: PropertyKey): string {
  const text = String(key)
  return /^(?:[A-Za-z_$][\w$]{0,39}|\d{1,9})$/.test(text) ? text : '*'
}

/** Formats the keys that lead to a value, such as `message.items[0]`. */
export function placeOf(keys: readonly (string | number)[]): string {
  return keys
    .map((key) => (typeof key === 'number' ? `[${String(key)}]` : `.${pathPart(key)}`))
    .join('')
    .slice(1)
}
