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

/** What is known about the jobs of one contract in one group. */
interface Workflow {
  readonly contract: string
  /** Whether a job that had begun could be checked. A job that has not begun says nothing about the function. */
  isChecked: boolean
  /** Whether it has an unchecked job that fails the check unless `isChecked` is true. */
  needsChecked: boolean
  readonly findings: Record<WorkflowFinding['severity'], Map<string, Counted>>
}

/** Sums up verdicts. Its size does not depend on the number of jobs. */
export class Tally {
  readonly #workflows = new Map<string, Workflow>()
  /** The number of unchecked jobs that fail the check always, or only with `strict`. */
  readonly #failing = { always: 0, ifStrict: 0, onlyIfStrict: 0, neverUnlessStrict: 0, never: 0 }
  jobs = 0

  /** `verdict` is undefined for a message that is not the job of a workflow. */
  add({ message, state }: MessageRecord, verdict: Verdict | undefined): void {
    if (verdict === undefined) return
    const { id, contractName: contract, group = defaultGroup } = message
    const key = `${group} ${contract}`
    const workflow: Workflow = this.#workflows.get(key) ?? {
      contract,
      isChecked: false,
      needsChecked: false,
      findings: { conflict: new Map(), unchecked: new Map() },
    }
    this.#workflows.set(key, workflow)
    this.jobs++
    if (verdict === 'fits') workflow.isChecked = true
    if (typeof verdict === 'string') return
    if (verdict.severity === 'conflict' || verdict.fails === 'onlyIfStrict') workflow.isChecked = true
    else if (verdict.fails !== 'neverUnlessStrict') workflow.needsChecked = true
    if (verdict.fails !== undefined) this.#failing[verdict.fails]++
    const findings = workflow.findings[verdict.severity]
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

  report(isStrict: boolean): WorkflowReport {
    const workflows = [...this.#workflows.values()]
    const findingsOf = (severity: WorkflowFinding['severity']): WorkflowFinding[] =>
      workflows.flatMap(({ findings }) => [...findings[severity].values()]).sort((a, b) => b.count - a.count)
    const jobsOf = (findings: readonly WorkflowFinding[]): number =>
      findings.reduce((sum, { count }) => sum + count, 0)
    const [conflicts, unchecked] = [findingsOf('conflict'), findingsOf('unchecked')]
    const blind = workflows.filter(({ isChecked, needsChecked }) => !isChecked && needsChecked)
    const { always, ifStrict, onlyIfStrict, neverUnlessStrict } = this.#failing
    const inconclusive = always + ifStrict + onlyIfStrict + neverUnlessStrict
    return {
      hasPassed: conflicts.length === 0 && blind.length === 0 && (isStrict ? inconclusive : always) === 0,
      jobs: this.jobs,
      conflicts: jobsOf(conflicts),
      unchecked: jobsOf(unchecked),
      ...(inconclusive > 0 && { inconclusive }),
      uncheckedWorkflows: [...new Set(blind.map(({ contract }) => contract))],
      findings: [...conflicts, ...unchecked],
    }
  }
}
