/** What is wrong between a writer and a reader, or cannot be checked. */
export interface Issue {
  readonly severity: 'conflict' | 'warning' | 'unchecked'
  readonly field?: string | undefined
  readonly problem: string
  readonly remedy: string
  /** What it depends on, besides its text. @defaultValue the whole schemas of both services */
  readonly evidence?: unknown
}

/** Creates an issue, as a list for `flatMap`. */
export function issue(severity: Issue['severity'], problem: string, remedy: string): Issue[] {
  return [{ severity, problem, remedy }]
}
