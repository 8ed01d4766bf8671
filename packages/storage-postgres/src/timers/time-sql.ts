/** The interval of a number of milliseconds. */
export const ms = (value: string | number): string => `${String(value)}::float8 * interval '1 millisecond'`
/** The time of a number of milliseconds since the epoch. */
export const timeOf = (value: string): string => `to_timestamp(${value}::float8 / 1000)`
