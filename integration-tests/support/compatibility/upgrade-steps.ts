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
    appliesTo: (code) => code.includes('createIngress({'),
    error: 'set allowLossyDiscards: true',
    apply: (code) => code.replace('createIngress({', 'createIngress({ allowLossyDiscards: true,'),
  },
  {
    appliesTo: (code) => code.includes('mysqlStorage({') && !code.includes('isolation:'),
    error: 'expected the option isolation',
    apply: (code) => code.replaceAll('mysqlStorage({', "mysqlStorage({ isolation: 'read committed',"),
  },
]

/** The error of an unchanged program, if it needs a step. */
export function refusalOf(code: string): string | undefined {
  return steps.find(({ appliesTo }) => appliesTo(code))?.error
}

/** A program after all steps that it needs. */
export function upgraded(code: string): string {
  return steps.reduce((result, { appliesTo, apply }) => (appliesTo(result) ? apply(result) : result), code)
}
