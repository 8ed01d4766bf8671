import { plain, type Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

const unitMs: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

/** Parses a duration such as `30s` or `7d` to milliseconds; undefined for any other text. */
export function durationOf(text: string): number | undefined {
  const [, count, unit = ''] = /^(\d{1,6}) ?(s|m|min|h|d)$/u.exec(text) ?? []
  const size = unitMs[unit]
  return size === undefined ? undefined : Number(count) * size
}

/** Parses an ISO 8601 time, or an age such as `7d`. */
export function dateOf(option: string, text: string, relative = 'an age'): Date {
  const ageMs = durationOf(text)
  if (ageMs !== undefined) return new Date(Date.now() - ageMs)
  const date = new Date(text)
  // `Date` would also parse `7` as July 2001, `01/02/2026` as a day in January, and 31 February as a day in March.
  const [day = '', dayOfMonth] = /^\d{4}-\d{2}-(\d{2})/u.exec(text) ?? []
  if (new Date(day).getUTCDate() === Number(dayOfMonth) && !Number.isNaN(date.getTime())) return date
  throw new UsageError(
    `expected ${option} to be a time such as 2026-01-31T08:00Z or ${relative} such as 7d, found ${text}`,
  )
}

/** Parses `--from` and `--before`, and prints how they were read. */
export function periodOf(
  { from, before }: { readonly from?: string | undefined; readonly before?: string | undefined },
  terminal: Terminal,
  prefix = '--',
): { readonly from?: Date; readonly before?: Date } {
  const timeOf = (option: string, text: string): Date => {
    const date = dateOf(option, text)
    if (!text.endsWith('Z')) terminal.err(`${option} ${plain(text)} means ${date.toISOString()}`)
    return date
  }
  return {
    ...(from === undefined ? {} : { from: timeOf(`${prefix}from`, from) }),
    ...(before === undefined ? {} : { before: timeOf(`${prefix}before`, before) }),
  }
}
