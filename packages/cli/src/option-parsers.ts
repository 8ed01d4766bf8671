import { InvalidArgumentError, Option } from 'commander'
import { durationOf } from './times.ts'

/** An option that may be repeated. */
export function several(flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string, before: readonly string[] | undefined) => [
    ...(before ?? []),
    value,
  ])
}

/** An option that takes a number of seconds, or a duration. */
export function seconds(flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string) => {
    const ms = /^\d{1,9}$/.test(value) ? Number(value) * 1000 : durationOf(value)
    if (ms !== undefined) return ms / 1000
    throw new InvalidArgumentError('expected a whole number, or a duration such as 30s or 2m.')
  })
}

/** An option that takes an integer. */
export function atLeast(least: 0 | 1, flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string) => {
    if (/^\d{1,9}$/.test(value) && Number(value) >= least) return Number(value)
    throw new InvalidArgumentError(
      least === 0 ? 'expected a whole number.' : 'expected a whole number above 0.',
    )
  })
}
