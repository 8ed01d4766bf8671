/**
 * One fault for each filter that is given without a value. That is a lookup which has failed, and ignoring it would select more.
 *
 * @param names - The fields that are filters. By default, all are.
 */
export function unsetFilterFaults(given: object, names: readonly string[] = Object.keys(given)): string[] {
  return Object.entries(given).flatMap(([name, value]) =>
    value == null && names.includes(name)
      ? `expected a value for ${name}, found ${String(value)}: pass one, or leave the field out`
      : [],
  )
}
