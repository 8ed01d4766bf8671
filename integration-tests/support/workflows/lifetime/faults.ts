/* Crashes and stops at the writes of a workflow. */
import { retry, type HandlerResult, type InboxStore } from '@litebus/core'
import type { SettleResult, StepRecord } from '@litebus/core/adapter'
import type { Faults } from '../programs.ts'
import type { LostAttempt } from './programs.ts'

/** A job whose writes can fail. The jobs of a program share `faults`. */
export interface Faulty {
  readonly faults: { readonly at: Faults; writes: number; readonly lost: LostAttempt[] }
  /** The names of its stored steps. */
  readonly stored: Set<string>
  /** Its latest run. */
  run?: Run
}

/** One call of a workflow. After a crash, it can store nothing, and its job uses an attempt. */
class Run {
  readonly #job: Faulty
  readonly #stop = new AbortController()
  /** The attempts whose end is not stored, by step. */
  readonly #unstored = new Map<string, LostAttempt>()
  #hasCrashed = false

  constructor(job: Faulty) {
    this.#job = job
  }

  get stopping(): AbortSignal {
    return this.#stop.signal
  }

  get isFaulty(): boolean {
    return this.#hasCrashed || this.stopping.aborted
  }

  noteCall(name: string, attempt: number): void {
    this.#unstored.set(name, { name, attempt, wasCalled: true })
  }

  /** Only a crash or stop may lose an attempt. The reference is not told of any other. */
  async end(running: Promise<HandlerResult>): Promise<HandlerResult> {
    const [end] = await Promise.allSettled([running])
    if (this.isFaulty) this.#job.faults.lost.push(...this.#unstored.values())
    if (this.#hasCrashed) return retry({ code: 'CRASH', afterMs: 0 })
    if (end.status === 'rejected') throw end.reason
    return end.value
  }

  /** `write` calls `begin` just before it takes effect. Returns undefined if the run has crashed. */
  async write<T>(write: (begin: () => void) => Promise<T>): Promise<T | undefined> {
    const { faults } = this.#job
    const crash = new Error('crashed')
    let fault: ReturnType<Faults['get']>
    try {
      const result = await write(() => {
        fault = faults.at.get(faults.writes++)
        if (fault === 'stop') this.#stop.abort()
        this.#hasCrashed ||= fault === 'crashBefore'
        if (this.#hasCrashed) throw crash
      })
      this.#hasCrashed ||= fault === 'crashAfter'
      return this.#hasCrashed ? undefined : result
    } catch (error) {
      if (error !== crash) throw error
      return undefined
    }
  }

  async save(
    save: (begin: (step: StepRecord) => StepRecord) => Promise<SettleResult>,
  ): Promise<SettleResult> {
    const result = await this.write(async (begin) => {
      let saved: StepRecord | undefined
      const answer = await save((step) => (begin(), (saved = step)))
      if (answer === 'applied' && saved !== undefined) this.#noteSaved(saved)
      return answer
    })
    return result ?? 'leaseLost'
  }

  #noteSaved({ name, endedAt, attempts = 0, attemptLog = [] }: StepRecord): void {
    const isStoredFirst = endedAt === undefined && attemptLog.some((one) => one.endedAt === undefined)
    this.#job.stored.add(name)
    if (isStoredFirst) this.#unstored.set(name, { name, attempt: attempts, wasCalled: false })
    else this.#unstored.delete(name)
  }
}

export const newRun = (job: Faulty) => (job.run = new Run(job))

/** Passes the writes of steps, the cancellation of children and the end as cancelled through the run of their job. */
export function injectFaults(inbox: InboxStore, jobOf: (id: string) => Faulty | undefined): void {
  const { steps } = inbox
  const { workflows } = steps
  const lifetime = workflows.lifetime
  const plain = { ...steps, ...workflows, ...lifetime }
  const runOf = (id: string) => {
    const { run } = jobOf(id) ?? {}
    if (run === undefined) throw new Error(`expected a run of ${id}`)
    return run
  }
  const write = async <T>(id: string, plainWrite: () => Promise<T>) => {
    const written = await runOf(id).write(async (begin) => (begin(), { result: await plainWrite() }))
    if (written === undefined) throw new Error('crashed')
    return written.result
  }
  steps.save = (lease, step) => runOf(lease.id).save(async (begin) => plain.save(lease, begin(step)))
  steps.saveInTransaction = (lease, work, options) =>
    runOf(lease.id).save((begin) =>
      plain.saveInTransaction(lease, (transaction) => work(transaction).then(begin), options),
    )
  workflows.cancelChildren = (id, ...rest) => write(id, () => plain.cancelChildren(id, ...rest))
  lifetime.endAsCancelled = (lease) => write(lease.id, () => plain.endAsCancelled(lease))
}
