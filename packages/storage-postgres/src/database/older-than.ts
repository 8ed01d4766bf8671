/**
 * SQL that is true where a time is at least `ageMs` old. It uses `statement_timestamp()`: the volatile
 * `clock_timestamp()` cannot bound an index scan, which would then read every row that is too young.
 */
export function olderThan(time: string, ageMs: string): string {
  return `${time} <= statement_timestamp() - ${ageMs}::float8 * interval '1 millisecond'`
}
