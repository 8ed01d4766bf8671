import type { MessageRecord } from '@litebus/core'
import { defaultGroup } from '@litebus/core/internal'
import type { WorkflowFinding, WorkflowReport } from './types.ts'
import { furtherProblems, type Verdict } from './verdicts.ts'

const maxIds = 20
/** For each workflow and severity. If step names contain ids, each job has a problem of its own. */
const maxProblems = 20

type Counted = Omit<WorkflowFinding, 'count' | 'deadLetters' | 'ids'> & {
  count: number
  deadLetters: number
  readonly ids: string[]
}

/** The findings for one contract in one group, by their problems. */
type Findings = Record<WorkflowFinding['severity'], Map<string, Counted>>

/** Sums up verdicts. Its size does not depend on the number of jobs. */
export class Tally {
  readonly #workflows = new Map<string, Findings>()
  jobs = 0

  /** `verdict` is undefined for a message that is not the job of a workflow. */
  add({ message, state }: MessageRecord, verdict: Verdict | undefined): void {
    if (verdict === undefined) return
    const { id, contractName: contract, group = defaultGroup } = message
    const key = `${group} ${contract}`
    const workflow: Findings = this.#workflows.get(key) ?? { conflict: new Map(), unchecked: new Map() }
    this.#workflows.set(key, workflow)
    this.jobs++
    if (typeof verdict === 'string') return
    const findings = workflow[verdict.severity]
    const { severity, problem, remedy } =
      findings.has(verdict.problem) || findings.size < maxProblems ? verdict : furtherProblems(verdict)
    const finding = findings.get(problem) ?? {
      severity,
      problem,
      remedy,
      contract,
      group,
      count: 0,
      deadLetters: 0,
      ids: [],
    }
    findings.set(problem, finding)
    finding.count++
    if (state === 'parked') finding.deadLetters++
    if (finding.ids.length < maxIds) finding.ids.push(id)
  }

  report(): WorkflowReport {
    const workflows = [...this.#workflows.values()]
    const findingsOf = (severity: WorkflowFinding['severity']): WorkflowFinding[] =>
      workflows.flatMap((findings) => [...findings[severity].values()]).sort((a, b) => b.count - a.count)
    const jobsOf = (findings: readonly WorkflowFinding[]): number =>
      findings.reduce((sum, { count }) => sum + count, 0)
    const [conflicts, unchecked] = [findingsOf('conflict'), findingsOf('unchecked')]
    return {
      hasPassed: conflicts.length + unchecked.length === 0,
      jobs: this.jobs,
      conflicts: jobsOf(conflicts),
      unchecked: jobsOf(unchecked),
      findings: [...conflicts, ...unchecked],
    }
  }
}
