/* The programs of the previous release's manual that the current packages refuse on purpose. UPGRADING.md has each step. */

interface UpgradeStep {
  /** Whether a program needs the step. */
  readonly appliesTo: (code: string) => boolean
  /** Part of the error with which the unchanged program fails. */
  readonly error: string
  readonly apply: (code: string) => string
}

const steps: readonly UpgradeStep[] = [
  {
    appliesTo: (code) => code.includes('schedules: [') && !code.includes('missed:'),
    error: 'expected missed for schedule',
    apply: (code) => code.replaceAll(/cron: '[^']*'/gu, "$&, missed: 'once'"),
  },
  {
    appliesTo: (code) => /scheduleRecurring\((?!.*missed:).*(?:everyMs|cron):/u.test(code),
    error: 'expected missed for schedule',
    apply: (code) => code.replaceAll(/(scheduleRecurring\(.*)(everyMs:|cron:)/gu, "$1missed: 'once', $2"),
  },
  {
    appliesTo: (code) => code.includes('rateLimitOf'),
    error: 'write limitsOf',
    apply: (code) => code.replaceAll('rateLimitOf', 'limitsOf'),
  },
]

/** The error of an unchanged program, if it needs a step. */
export function refusalOf(code: string): string | undefined {
  return steps.find(({ appliesTo }) => appliesTo(code))?.error
}

/** A program of an earlier release, after the step that lets it run on the previous one. */
export function forPreviousRelease(code: string): string {
  if (code.includes('isolation:')) return code
  return code.replaceAll('mysqlStorage({', "mysqlStorage({ isolation: 'read committed',")
}

/** A program after all steps that it needs. */
export function upgraded(code: string): string {
  return steps.reduce(
    (result, { appliesTo, apply }) => (appliesTo(result) ? apply(result) : result),
    forPreviousRelease(code),
  )
}
