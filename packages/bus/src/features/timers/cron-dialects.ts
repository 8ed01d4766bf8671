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

/** Why a valid schedule of this name has two meanings, if it has. */
export function ambiguityOf(name: string, cron: string, timeZone: string): string | undefined {
  const fields = cron.trim().split(/\s+/)
  const [, , , day, , weekday = ''] = fields
  // Spring has the same form, but counts as cron does.
  if (day === '?' && !weekday.includes('0') && withNamedWeekdays(weekday) !== weekday)
    return `expected names for the weekdays of schedule ${name}, found ${JSON.stringify(cron)}; 1 is Monday in Spring, but Sunday in Quartz, so write "${fields.with(5, withNamedWeekdays(weekday)).join(' ')}" for an expression from Quartz, or replace ? by * to count from Monday`
  if (/^[a-z]{3}$/i.test(timeZone) && !plainZones.test(timeZone))
    return `expected a place as the time zone of schedule ${name}, such as Europe/London, found the ambiguous ${timeZone}, which would be read as ${new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone}`
  return undefined
}
