/** Options of {@link checkWorkflows}. */
export interface CheckWorkflowsOptions {
  /** Called after each page of messages, with the number of jobs that the check has examined so far. */
  readonly onProgress?: ((jobs: number) => void) | undefined
  /** Ends each replay at its last stored step. @defaultValue false */
  readonly strict?: boolean | undefined
  /** Runs the `middleware` of the bus around each replay, for example to set a tenant. @defaultValue false */
  readonly middleware?: boolean | undefined
}

/** The jobs of one workflow that have the same problem. */
export interface WorkflowFinding {
  /** `conflict` if the release would make these jobs take another path, wait or fail. `unchecked` if the check cannot tell. */
  readonly severity: 'conflict' | 'unchecked'
  /** The name of their contract. */
  readonly contract: string
  /** The handler group under which they are stored. */
  readonly group: string
  /** What would happen to them, or why they could not be checked. It names steps, but contains no payload. */
  readonly problem: string
  /** What to do before the deployment. */
  readonly remedy: string
  /** The number of these jobs. */
  readonly count: number
  /** How many of them are dead letters, which are affected only if they are redriven. */
  readonly deadLetters: number
  /** The ids of the first 20. */
  readonly ids: readonly string[]
}

/** The result of {@link checkWorkflows}. */
export interface WorkflowReport {
  /** False if a job has a conflict, or could not be checked. */
  readonly hasPassed: boolean
  /** The number of unfinished jobs, dead letters and pending timers of workflows. */
  readonly jobs: number
  /** How many of them have a conflict. */
  readonly conflicts: number
  /** How many of them could not be checked. */
  readonly unchecked: number
  /** Conflicts come first, and then the findings with more jobs. A workflow has at most 21 findings of each severity. */
  readonly findings: readonly WorkflowFinding[]
}
