import { CronPattern } from 'croner'

const weekdays = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT']
/** The highest minute, hour, day, month, weekday and year of EventBridge. */
const highest = ['59', '23', '31', '12', '7', '2199']
/** The IANA zones of three letters that mean what they suggest. EST and MST do not: they have no summer time. */
const plainZones = /^(UTC|UCT|GMT|CET|EET|MET|WET|HST|PRC|ROC|ROK)$/i

/** Quartz and EventBridge count weekdays from 1 for Sunday. A number after `#` or `/` is no weekday. */
function withNamedWeekdays(field: string): string {
  return field
    .replace(/^L$/i, '7')
    .replace(/(?<=\d)L/gi, '#L')
    .replace(/(?<![#/\d])[1-7]/g, (day) => weekdays[Number(day) - 1] ?? day)
}

/**
 * Translates an expression that can only be of Amazon EventBridge: minutes first, the year last, and `?` in exactly one
 * day field. With seconds first, that `?` would stand for the hour or the month, which Quartz and Spring do not allow.
 */
export function translateEventBridge(cron: string): string | undefined {
  const fields = cron
    .trim()
    .replace(/^cron\((.*)\)$/, '$1')
    .split(/\s+/)
  const mark = fields.indexOf('?')
  if (fields.length !== 6 || ![2, 4].includes(mark) || fields.lastIndexOf('?') !== mark) return undefined
  if (!/^(\*$|\d{4})/.test(fields[5] ?? '')) return undefined
  const translated = fields
    .map((field, index) => field.replace('?', '*').replace(/^(\d+)\//, `$1-${highest[index] ?? ''}/`))
    .map((field, index) => (index === 4 ? withNamedWeekdays(field) : field))
  const translation = (fields[5] === '*' ? translated.slice(0, 5) : ['0', ...translated]).join(' ')
  try {
    new CronPattern(translation)
    return translation
  } catch {
    // Its values do not fit the fields of EventBridge, as with an hour of 30.
    return undefined
  }
}

/** Warnings for a schedule that is valid, but may not mean what its author intended. */
export function ambiguitiesOf(cron: string, timeZone: string): string[] {
  const warnings: string[] = []
  const fields = cron.trim().split(/\s+/)
  const [, , , day, , weekday = ''] = fields
  // Spring has the same form, but counts as cron does.
  if (day === '?' && !weekday.includes('0') && withNamedWeekdays(weekday) !== weekday)
    warnings.push(
      `weekday 1 of a schedule is Monday, but Sunday in Quartz: use names, which for an expression from Quartz gives "${fields.with(5, withNamedWeekdays(weekday)).join(' ')}"`,
    )
  if (/^[a-z]{3}$/i.test(timeZone) && !plainZones.test(timeZone))
    warnings.push(
      `the time zone ${timeZone} of a schedule is ambiguous, and is read as ${new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone}: use a name such as Europe/London`,
    )
  return warnings
}
