/* The rules of aborts and cancellations: plain JavaScript with AbortController, in virtual time. */
import { setImmediate } from 'node:timers/promises'
import { codeOf } from '../programs.ts'
import {
  attemptWork,
  evaluate,
  maxAttempts,
  unitMs,
  type Call,
  type Cancellation,
  type Children,
  type Ending,
  type Job,
  type LostAttempt,
  type Scope,
  type Step,
  type Surroundings,
} from './programs.ts'

const failure = (code: string) => Object.assign(new Error(code), { code })
const abortOf = (signal: AbortSignal | undefined) =>
  new Promise<void>((resolve) => {
    if (signal?.aborted === true) resolve()
    signal?.addEventListener('abort', () => {
      resolve()
    })
  })

/** Ends the work of a call that has found itself aborted. */
const aborted = new Error('aborted')

/** The reason with which an aborted call cancels its children. */
const waits = 'waits'

interface World extends Surroundings {
  readonly sleep: (ms: number) => Promise<void>
  /** The short time that anything takes. It decides the order of events that no rule orders. */
  readonly moment: (name: string) => Promise<void>
  readonly lost: LostAttempt[]
  readonly outcomes: Record<string, unknown>
}

/** Runs a job, and also returns the cancellations that could have reached it. `durationOf` gives the next short time of a name. */
export async function runPlain(
  job: Job,
  cancellation: Cancellation,
  lost: readonly LostAttempt[] = [],
  durationOf: (name: string) => number = () => 1,
): Promise<{ ending: Ending; cancellations: Cancellation[] }> {
  const timers: { at: number; resolve: () => void }[] = []
  const cancellations: Cancellation[] = []
  const first = new AbortController()
  let now = 0
  const sleep = (ms: number) => new Promise<void>((resolve) => timers.push({ at: now + ms, resolve }))
  const world: World = {
    ...{ sleep, effects: [], outcomes: {}, lost: [...lost] },
    moment: (name) => sleep(durationOf(name)),
    pause: (name) => sleep(5 * durationOf(`work of ${name}`)),
    reach(name) {
      if (world.outcomes.p === undefined) cancellations.push({ at: name })
      if (typeof cancellation === 'object' && 'at' in cancellation && cancellation.at === name) first.abort()
      return Promise.resolve()
    },
  }
  if (cancellation === 'beforeStart') first.abort()
  if (typeof cancellation === 'object' && 'afterMs' in cancellation)
    void sleep(cancellation.afterMs)
      .then(() => world.moment('cancel'))
      .then(first.abort.bind(first))
  let endedAt = 0
  void runJob(job, first.signal, world).then(() => (endedAt = now))
  for (;;) {
    await setImmediate()
    const next = timers.sort((a, b) => a.at - b.at).shift()
    if (next === undefined) break
    now = next.at
    next.resolve()
  }
  // Half of these fall into a wait, and half on the end of one.
  for (let afterMs = unitMs / 2; afterMs < endedAt; afterMs += unitMs / 2) cancellations.push({ afterMs })
  return { ending: { outcomes: world.outcomes, effects: world.effects.sort() }, cancellations }
}

/** Calls the function of a job, and resolves with its state once no call is left that outlasts the function. */
async function runJob(job: Job, asked: AbortSignal, world: World): Promise<string> {
  await world.moment(job.name)
  // Only a job that has begun can clean up.
  if (asked.aborted) return 'cancelled'
  const plain = new PlainJob(job, world)
  void abortOf(asked).then(plain.cancel.bind(plain))
  const outcome = await evaluate(job.program, {
    call: plain.call.bind(plain),
    takesNewPath: () => job.revision >= 2,
  }).then(
    (result) => ({ state: 'succeeded', result }),
    (error: unknown) =>
      codeOf(error) === 'JOB_CANCELLED' ? { state: 'cancelled' } : { state: 'failed', code: codeOf(error) },
  )
  await plain.end(outcome.state !== 'failed')
  world.outcomes[job.name] = outcome
  return outcome.state
}

/** Runs a job without steps. Unless its parent `waits`, a cancellation ends it at once, while its work goes on. */
async function runHandler(work: Step, asked: AbortSignal, world: World): Promise<string> {
  const { name } = work
  await world.moment(name)
  if (asked.aborted) return 'cancelled'
  const attempt = async () => {
    await world.moment(name)
    const end = await attemptWork(work, { attempt: 1, signal: asked }, world)
    await world.moment(name)
    if (end === 'done') return { state: 'succeeded', result: name }
    return asked.aborted ? { state: 'cancelled' } : { state: 'failed', code: 'DECLINED' }
  }
  const running = attempt()
  const cancelled = abortOf(asked).then(() => (asked.reason === waits ? running : { state: 'cancelled' }))
  const outcome = await Promise.race([running, cancelled])
  world.outcomes[name] = outcome
  return outcome.state
}

/** A call that has not settled. */
interface OpenCall {
  readonly scope: Scope
  /** Its own signal and, without `mustFinish`, the cancellation. */
  readonly signal: AbortSignal
  /** Whether the end of the function leaves it unfinished, unless it is aborted. */
  readonly isDroppable: boolean
  /** Whether a cancellation has to wait for it: it has an attempt, children or a signal, and no `mustFinish`. */
  isBusy: boolean
}

class PlainJob {
  readonly #world: World
  readonly #signals = new Map<string, { hasCome: boolean; arrival: Promise<void> }>()
  readonly #cancellation = new AbortController()
  readonly #success = new AbortController()
  readonly #open = new Set<OpenCall>()
  #change = Promise.withResolvers<undefined>()
  #phase: 'running' | 'functionEnded' | 'ended' = 'running'

  constructor({ signals }: Job, world: World) {
    this.#world = world
    for (const { name, ms } of signals) {
      const arrive = async () => {
        await world.sleep(ms)
        await world.moment(name)
        signal.hasCome = true
        void world.moment(name).then(() => world.reach(name))
      }
      const signal = { hasCome: false, arrival: arrive() }
      this.#signals.set(name, signal)
    }
  }

  cancel(): void {
    if (this.#phase !== 'ended') this.#cancellation.abort()
  }

  /** Waits for the calls that outlast the function. */
  async end(cancelsChildren: boolean): Promise<void> {
    const isLeft = () => [...this.#open].some((call) => !this.#isDropped(call))
    this.#phase = 'functionEnded'
    do {
      while (isLeft()) await this.#change.promise
      await this.#world.moment('end')
    } while (isLeft())
    this.#phase = 'ended'
    if (cancelsChildren) this.#success.abort()
  }

  async call(given: Call, scope: Scope): Promise<unknown> {
    const cancellation = scope.mustFinish === true ? undefined : this.#cancellation.signal
    const signal = AbortSignal.any([scope.signal, cancellation].filter((one) => one !== undefined))
    const isDroppable = given.kind !== 'step' && scope.mustFinish !== true
    const call = { scope, signal, isDroppable, isBusy: false }
    const moment = () => this.#world.moment(given.name)
    this.#open.add(call)
    try {
      await this.#unlessDropped(call)
      await moment()
      if (signal.aborted) throw aborted
      if (given.kind === 'step') return await this.#step(given, call)
      if (given.kind === 'children') return await this.#children(given, call)
      const expected = this.#signals.get(given.name)
      await Promise.race([expected?.arrival ?? this.#world.sleep(given.ms).then(moment), abortOf(signal)])
      // A signal from before the cancellation is still received.
      const hasSignal = expected?.hasCome === true
      this.#setBusy(call, hasSignal)
      await this.#unlessDropped(call)
      if (hasSignal ? scope.signal?.aborted === true : isAborted(call)) throw aborted
      return given.name
    } catch (error) {
      throw error === aborted ? await this.#rejection(call, moment) : error
    } finally {
      await moment()
      this.#open.delete(call)
      this.#setBusy(call, false)
    }
  }

  /** The retry loop. Only a value outlasts an abort. */
  async #step(step: Step, call: OpenCall): Promise<string> {
    const { name, ms, isTransactional, storeAttemptFirst } = step
    const { effects, lost, sleep, moment } = this.#world
    for (let attempt = 1; ;) {
      const index = lost.findIndex((one) => one.name === name && one.attempt === attempt)
      const [loss] = index < 0 ? [] : lost.splice(index, 1)
      const given = { ...call.scope, attempt, signal: call.signal }
      this.#setBusy(call, true)
      if (storeAttemptFirst === true || isTransactional === true) await moment(name)
      const end = loss?.wasCalled === false ? 'retry' : await attemptWork(step, given, this.#world)
      if (end === 'done' && (loss === undefined || isTransactional !== true)) effects.push(`sent ${name}`)
      if (end === 'done' && loss === undefined) return name
      await moment(name)
      if (call.signal.aborted) throw aborted
      if (loss !== undefined && storeAttemptFirst !== true) continue
      const code = loss ? 'ATTEMPT_INTERRUPTED' : end === 'reject' ? 'DECLINED' : 'DOWN'
      if (code === 'DECLINED' || attempt++ === maxAttempts) throw failure(code)
      this.#setBusy(call, false)
      await Promise.race([sleep(ms).then(() => moment(name)), abortOf(call.signal)])
      if (isAborted(call)) throw aborted
    }
  }

  /** An abort or the deadline cancels them, and waits for their ends. */
  async #children({ name, jobs, afterMs, timeoutMs }: Children, call: OpenCall): Promise<string[]> {
    const { sleep, moment } = this.#world
    const stop = new AbortController()
    const deadline = timeoutMs === undefined ? [] : [sleep(timeoutMs).then(() => moment(name))]
    const stopAfter = async (event: Promise<void>, reason?: string) => {
      await event
      await this.#unlessDropped(call)
      await moment(name)
      stop.abort(reason)
    }
    void stopAfter(abortOf(call.signal), waits)
    for (const event of deadline) void stopAfter(event)
    const asked = AbortSignal.any([stop.signal, this.#success.signal])
    this.#setBusy(call, true)
    await Promise.race([sleep(afterMs), abortOf(asked)])
    const states = await Promise.all(
      jobs.map((job) =>
        job.plain ? runHandler(job.plain, asked, this.#world) : runJob(job, asked, this.#world),
      ),
    )
    await moment(name)
    await this.#unlessDropped(call)
    if (isAborted(call) && states.every((state) => state === 'cancelled')) throw aborted
    return states
  }

  /** A cancellation rejects a call only when no other call is busy. */
  async #rejection(call: OpenCall, moment: () => Promise<void>): Promise<Error> {
    const { signal } = call.scope
    const hasToWait = () => signal?.aborted !== true && [...this.#open].some(({ isBusy }) => isBusy)
    this.#setBusy(call, false)
    do {
      while (hasToWait()) await Promise.race([this.#change.promise, abortOf(signal)])
      await moment()
    } while (hasToWait())
    return failure(signal?.aborted === true ? 'STEP_ABORTED' : 'JOB_CANCELLED')
  }

  #isDropped(call: OpenCall): boolean {
    return this.#phase !== 'running' && call.isDroppable && !isAborted(call)
  }

  async #unlessDropped(call: OpenCall): Promise<void> {
    if (this.#isDropped(call)) await abortOf(call.signal)
  }

  #setBusy(call: OpenCall, isBusy: boolean): void {
    call.isBusy = isBusy && call.scope.mustFinish !== true
    this.#change.resolve(undefined)
    this.#change = Promise.withResolvers()
  }
}

function isAborted({ signal }: OpenCall): boolean {
  return signal.aborted
}
