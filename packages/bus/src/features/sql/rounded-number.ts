/** A number with up to 15 digits and a small exponent is always exact. */
const mayBeRounded = /[\d.]{16}|\d[eE][+-]?\d{3}/u

/** How the numbers of a JSON text change if it is parsed and written again, as a `bigint` or `numeric` can. */
export interface Rounding {
  /** The path of the first number that is too large to keep its integer part. */
  readonly unsafeField?: string
  /** Whether a number loses only decimal places, as most quotients and averages do. */
  readonly losesDecimals?: boolean
}

/** Finds the numbers that JavaScript rounds. */
export function roundingOf(json: string): Rounding {
  if (!mayBeRounded.test(json)) return {}
  let losesDecimals = false
  const path: { readonly key: string; readonly holder: unknown }[] = []
  JSON.parse(json, function (this: unknown, key, value: unknown, { source = '' }: { source?: string } = {}) {
    const changes = typeof value === 'number' && isRounded(source, value)
    losesDecimals ||= changes
    const isOnPath = path[0] ? value === path[0].holder : changes && Math.abs(value) > Number.MAX_SAFE_INTEGER
    if (isOnPath) path.unshift({ key, holder: this })
    return value
  })
  const keys = path.slice(1).map(({ key }) => key)
  return path.length === 0 ? { losesDecimals } : { unsafeField: keys.join('.').slice(0, 200) }
}

function isRounded(source: string, value: number): boolean {
  if (/^-?\d+$/u.test(source)) return !Number.isSafeInteger(value)
  // PostgreSQL writes some large `float8` with more digits than JavaScript does. A `numeric` has no exponent.
  const longer = source.includes('e+') ? [value.toPrecision(16), value.toPrecision(17)] : []
  return ![String(value), ...longer].map(digitsOf).includes(digitsOf(source))
}

/** The significant digits, without sign, point and exponent. */
function digitsOf(number: string): string | undefined {
  return /[1-9](?:\d*[1-9])?/u.exec(number.replaceAll(/\.|e.*/giu, ''))?.[0]
}
