import type { StageResult } from './stage.ts'

/** The closing report of a stage: one line, then what was not run and the test files or turbo tasks that failed. */
export function describeResult({ name, seconds, passed, failed, output }: StageResult): string {
  const line = `${failed === 0 ? 'passed' : 'FAILED'}  ${name.padEnd(24)} ${seconds.toFixed(1).padStart(6)} s`
  const counts = passed + failed === 1 ? '' : `  ${String(passed)} passed, ${String(failed)} failed`
  const notes = new Set(output.match(/^(?:\S+: )?NOT RUN.*$|^FAIL \w+ .*$|^Failed: .*$/gm))
  return `${line}${counts}\n${[...notes].map((note) => `${note}\n`).join('')}`
}

/** The ten slowest test files of a stage. */
export function describeSlowestFiles({ name, files = [] }: StageResult): string {
  const lines = files
    .toSorted((one, other) => other.seconds - one.seconds)
    .slice(0, 10)
    .map(({ path, seconds }) => `${seconds.toFixed(1).padStart(8)} s  ${path}\n`)
  return lines.length === 0 ? '' : `Slowest files of ${name}:\n${lines.join('')}\n`
}

/** The last line of the test command. */
export function summarize(results: readonly StageResult[]): string {
  const sum = (part: 'passed' | 'failed'): string =>
    String(results.reduce((total, one) => total + one[part], 0))
  return `${sum('passed')} passed, ${sum('failed')} failed`
}
