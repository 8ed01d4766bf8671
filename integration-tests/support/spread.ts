/* Spreads tests over storages, server versions, ORMs, brokers, releases and seeds. docs/contributing/tests.md has the rules. */

interface TestRun {
  /** Whether `.ci/tools` has installed its programs. */
  readonly hasTools: boolean
  declare(weights: Readonly<Record<string, number>>): void
  pick<Value>(values: readonly Value[]): Value
}

/** From `scripts/jest/environment.js`. A program that a test starts has none. */
export const testRun = (globalThis as { readonly litebusRun?: TestRun }).litebusRun

/**
 * Declares the values of a dimension for the current `describe` block, and returns them. Of the cases whose titles differ
 * only in these values, one runs. A value with the weight 2 is chosen twice as often as the others.
 */
export function spread<Value extends string | number | { readonly name: string }>(
  values: readonly Value[],
  weights: Readonly<Record<string, number>> = {},
): readonly Value[] {
  const names = values.map((value) => (typeof value === 'object' ? value.name : String(value)))
  testRun?.declare(Object.fromEntries(names.map((name) => [name, weights[name] ?? 1])))
  return values
}

/**
 * One of the values, for the whole test file. The first must need nothing but npm. Another is chosen only if `suites.js` lists
 * the file for it.
 */
export function pick<const Value extends string>(values: readonly [Value, ...Value[]]): Value {
  return testRun?.pick(values) ?? values[0]
}
