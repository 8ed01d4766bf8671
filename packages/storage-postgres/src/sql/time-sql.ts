/** SQL that converts a number of milliseconds to an `interval`. */
export const ms = (value: string | number): string => `${String(value)}::float8 * interval '1 millisecond'`
/** SQL that converts milliseconds since the Unix epoch to a `timestamptz`. */
export const timeOf = (value: string): string => `to_timestamp(${value}::float8 / 1000)`

/**
 * SQL that is true where a time is at least `ageMs` old. It uses `statement_timestamp()`: the volatile
 * `clock_timestamp()` cannot bound an index scan, which would then read every row that is too young.
 */
export function olderThan(time: string, ageMs: string): string {
  return `${time} <= statement_timestamp() - ${ageMs}::float8 * interval '1 millisecond'`
}

/** SQL for a time as milliseconds since the epoch, in text. */
export const milliseconds = (expression: string): string =>
  `(date_part('epoch', ${expression}) * 1000)::bigint::text`
