import { Cron } from 'croner'
import { ambiguityOf, translateEventBridge } from './cron-dialects.ts'

/** Returns the first tick after a time. */
export type NextTick = (time: number) => number

/** The next tick of an expression that has none left. */
const never = Date.UTC(9999, 0)

/** Parses an expression. An unknown time zone throws only when a tick is computed. */
export function cronTicks(cron: string, timeZone: string): NextTick {
  // This rule makes fixed times run exactly once on the days of a clock change.
  const times = new Cron(cron, { timezone: timeZone, fixedTimeRule: 'no-wildcard' })
  return (time) => times.nextRun(new Date(time))?.getTime() ?? never
}

/** Why the schedule of this name cannot use an expression, if it cannot. */
export function cronFault(name: string, cron: string, timeZone: string, now: number): string | undefined {
  const translation = translateEventBridge(cron)
  if (translation !== undefined)
    return `expected five fields, or six with seconds first, for schedule ${name}, found the EventBridge expression ${JSON.stringify(cron)}; write ${JSON.stringify(translation)}`
  try {
    if (cronTicks(cron, timeZone)(now) !== never) return ambiguityOf(name, cron, timeZone)
    return `expected schedule ${name} to have a next tick, found none for ${JSON.stringify(cron)}`
  } catch (error) {
    return `expected a cron expression and an IANA time zone for schedule ${name}, such as "0 3 * * *" and "Europe/Berlin", found ${JSON.stringify(cron)} and ${JSON.stringify(timeZone)}: ${(error as Error).message}`
  }
}
