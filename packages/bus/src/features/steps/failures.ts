import type { NewStep, StepLog } from './step-log.ts'

const maxFields = 20
const maxTextLength = 1000
const maxCauses = 10

/** The value of a step without an end is a list of these, one for each call. */
interface StoredFailure {
  readonly position: number
  readonly fields: object
}

interface Failure extends StoredFailure {
  readonly step: NewStep
  /** What the handler gets. It is a copy in the first run too, so that each run takes the same branch. */
  readonly error: Error
  readonly original?: unknown
  isStored: boolean
}

/** The failed steps of one run. A step that the handler has compensated must not succeed in a later run. */
export class Failures<TTransaction> {
  readonly #log: StepLog<TTransaction>
  readonly #all: Failure[] = []
  #saved: Promise<void> | undefined

  constructor(log: StepLog<TTransaction>) {
    this.#log = log
  }

  /** The failure that an earlier run has stored for this call of a step. */
  replay(step: NewStep | undefined): Failure | undefined {
    if (step?.kind !== 'step' || step.endedAt !== undefined) return undefined
    const stored = (JSON.parse(step.value ?? '[]') as StoredFailure[])[this.#of(step.name).length]
    return stored && this.#add({ ...stored, step, isStored: true })
  }

  /** Notes what the work of a step has thrown. */
  note(step: NewStep, original: unknown): Failure {
    const position = this.#log.nextPosition()
    return this.#add({ step, original, position, fields: fieldsOf(original), isStored: false })
  }

  /** Stores the failures that the handler has received. Further steps have to wait for that. */
  store(isReceived: (error: Error) => boolean): Promise<void> | undefined {
    const caught = this.#all.filter(({ isStored, error }) => !isStored && isReceived(error))
    for (const failure of caught) failure.isStored = true
    if (caught.length > 0) this.#saved = Promise.resolve(this.#saved).then(() => this.#save(caught))
    return this.#saved
  }

  /** Lets the step that has failed the handler run again, and those that failed later. In doubt, that is all of them. Returns the first stored one. */
  async reopen(thrown?: unknown): Promise<string | undefined> {
    const chain = [thrown]
    while (chain.length < maxCauses) chain.push((Object(chain.at(-1)) as Error).cause)
    const { position: from = 0 } =
      this.#all.find(({ error }) => chain.includes(error)) ??
      this.#all.find(({ isStored }) => !isStored) ??
      {}
    const reopened = this.#all.filter(({ isStored, position }) => isStored && position >= from)
    for (const failure of reopened) failure.isStored = false
    // Otherwise the next run fails in the same way, and reopens them.
    await this.#save(reopened).catch(() => undefined)
    return reopened[0]?.step.name
  }

  /** Whether this run has failures, and all are those of earlier runs. */
  areAllReplayed(): boolean {
    return this.#all.length > 0 && !this.#all.some((one) => 'original' in one)
  }

  /** The steps that have failed, and have not succeeded since. */
  names(): string[] {
    return [...new Set(this.#all.map(({ step }) => step.name))].filter((name) => !this.#log.hasEnded(name))
  }

  /** Retry policies and logs get the error as the step has thrown it. */
  originalOf(thrown: unknown): unknown {
    return this.#all.find(({ error }) => error === thrown)?.original ?? thrown
  }

  #add(given: Omit<Failure, 'error'>): Failure {
    const failure = { ...given, error: Object.assign(new Error(), given.fields) }
    this.#all.push(failure)
    return failure
  }

  #of(name: string): Failure[] {
    return this.#all.filter(({ step }) => step.name === name)
  }

  async #save(changed: readonly Failure[]): Promise<void> {
    for (const [name, step] of new Map(changed.map((one) => [one.step.name, one.step]))) {
      // A later call with this name has succeeded.
      if (this.#log.hasEnded(name)) continue
      const kept = this.#of(name).flatMap(({ isStored, position, fields }) =>
        isStored ? { position, fields } : [],
      )
      await this.#log.save({ ...step, value: JSON.stringify(kept) })
    }
  }
}

/** Nested objects are left out: those of HTTP clients hold credentials. */
function fieldsOf(thrown: unknown): object {
  const error = (typeof thrown === 'string' ? { message: thrown } : Object(thrown)) as Record<string, unknown>
  const names = ['name', 'message', 'stack', 'code', ...Object.keys(error)].slice(0, maxFields)
  return Object.fromEntries(
    names.flatMap((name): [string, unknown][] => {
      const value = error[name]
      if (typeof value === 'string') return [[name, value.slice(0, maxTextLength)]]
      return typeof value === 'boolean' || Number.isFinite(value) ? [[name, value]] : []
    }),
  )
}
