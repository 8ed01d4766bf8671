import type { SagaMessage } from '../observations.ts'

/** It has committed if the application row `step` exists. */
interface Written extends SagaMessage {
  readonly step: number
}

interface Sent extends Written {
  readonly service: string
  readonly id: string
}

/** What the application saw of the saga `loan`. */
export class LoanJournal {
  /** Those of clients, in their order. `answer` is the final status of a job. */
  readonly messages: (Sent & { restarts: boolean; answer?: { state: string; result?: unknown } })[] = []
  /** For a report, `action` is the state of the job. `instance` is the label of the start, from the state. */
  readonly steps: (Written & { instance: string })[] = []
  /** Those that steps have sent, and whether someone has tried to cancel or purge them. */
  readonly jobs: (Sent & { isTargeted?: true })[] = []
  /** The labels of the jobs and commands that have run. */
  readonly work: string[] = []
  /** The messages of each key outage in their order, and that of another tenant. */
  readonly outages: { labels: readonly string[]; bystander: string; ms: number; end: number }[] = []
  /** The labels of the starts whose instances have asked another service. */
  readonly inquiries: string[] = []
  /** The timeouts that were due while a compensation was blocked. */
  readonly bystanders: { label: string; end: number }[] = []
  /** Those in the saga's group at the end. */
  readonly deadLetters: Record<'id' | 'key' | 'label' | 'code', string>[] = []
  /** What the operations API says of each key at the end. */
  readonly instances = new Map<
    string,
    {
      status: string
      pendingJobs: number
      steps: readonly string[]
      deadLetterIds: readonly string[]
      isListed: boolean
      isInDoctor: boolean
    }
  >()
}
