/* Adapts the programs of earlier releases, which write stored data, to later packages. UPGRADING.md has each step. */
import { releases } from './release-checkout.ts'

/** A program after the step that release 2.0 has asked for. */
export function forRelease2(code: string): string {
  if (code.includes('isolation:')) return code
  return code.replaceAll('mysqlStorage({', "mysqlStorage({ isolation: 'read committed',")
}

/** A program after all steps that it needs. */
export function upgraded(given: string): string {
  const code = forRelease2(given).replaceAll('rateLimitOf', 'limitsOf')
  const lacksMissed = code.includes('schedules: [') && !code.includes('missed:')
  return (lacksMissed ? code.replaceAll(/cron: '[^']*'/gu, "$&, missed: 'once'") : code).replaceAll(
    /(scheduleRecurring\((?!.*missed:).*)(everyMs:|cron:)/gu,
    "$1missed: 'once', $2",
  )
}

/** A program after the steps that a release needs. */
export function forRelease(commit: string, code: string): string {
  if (commit === releases.thirteenth) return forRelease2(code)
  return commit === releases.fourteenth ? upgraded(code) : code
}
