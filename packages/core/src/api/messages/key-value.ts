/** A key as a caller may give it. A safe integer or a bigint stands for its decimal text, so `7`, `7n` and `'7'` are one key. */
export type KeyValue = string | number | bigint

/** Options whose keys may be any {@link KeyValue}. Middleware and handlers get those keys as texts. */
export type WithKeyValues<TOptions> = {
  [Name in keyof TOptions]: Name extends
    'key' | 'orderingKey' | 'limitKey' | 'uniqueKey' | 'sendKey' | 'idempotencyKey'
    ? TOptions[Name] | KeyValue
    : Name extends 'idempotency'
      ? WithKeyValues<TOptions[Name]>
      : TOptions[Name]
}

const keyNames = new Set(['key', 'orderingKey', 'limitKey', 'uniqueKey', 'sendKey', 'idempotencyKey'])

/** The text of a key. Any other value is returned as it is, for the check that refuses it. */
export function keyText<T>(given: T): Exclude<T, number | bigint> | string {
  return typeof given === 'bigint' || Number.isSafeInteger(given)
    ? String(given)
    : (given as Exclude<T, number | bigint>)
}

/** Replaces the numbers among the keys of some options by their texts. Without such a key, it returns the same value. */
export function withKeyTexts<TOptions>(given: WithKeyValues<TOptions>): TOptions {
  if (typeof given !== 'object' || (given as unknown) === null) return given as TOptions
  let options = given as Readonly<Record<string, unknown>>
  for (const name in options) {
    const value = options[name]
    const text = keyNames.has(name)
      ? keyText(value)
      : name === 'idempotency'
        ? withKeyTexts(value as object)
        : value
    if (!Object.is(text, value)) options = { ...options, [name]: text }
  }
  return options as TOptions
}
