import { describeCount } from '@litebus/core/internal'

/** A number with thousands separators. */
export function formatCount(count: number): string {
  return count.toLocaleString('en-US')
}

/** A count with its noun, such as `2 dead letters`. */
export function counted(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
}

const units = [
  { ms: 86_400_000, name: 'd' },
  { ms: 3_600_000, name: 'h' },
  { ms: 60_000, name: 'min' },
]

/** The largest unit of which a duration has at least two. */
export function unitOf(ms: number): { ms: number; name: string } {
  return units.find((unit) => ms >= 2 * unit.ms) ?? { ms: 1000, name: 's' }
}

/** A rounded duration, such as `3 h`. */
export function formatDuration(ms: number): string {
  const unit = unitOf(ms)
  return `${formatCount(Math.round(ms / unit.ms))} ${unit.name}`
}

/** The same, in milliseconds if it is short. */
export function formatElapsed(ms: number): string {
  return ms < 2000 ? `${formatCount(Math.round(ms))} ms` : formatDuration(ms)
}

/** A date and time in UTC, such as `3 Jan 2030, 09:00:00 UTC`. */
export function formatTime(at: Date): string {
  const [, day, month, year, time] = at.toUTCString().split(' ')
  return [Number(day), month, `${String(year)},`, time, 'UTC'].join(' ')
}

/** The time of day in UTC. */
export function formatTimeOfDay(at: Date): string {
  return at.toISOString().slice(11, 19)
}

/** Like {@link formatCount}, but says "about" for an estimate. */
export function formatEstimate(count: number, isEstimate: boolean | undefined): string {
  return describeCount(count, isEstimate, formatCount)
}
