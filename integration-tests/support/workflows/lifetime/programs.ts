/* Generated workflows with aborts, cancellations and changed functions. This file and the reference import nothing of LiteBus. */
import { codeOf, hour, randomOf } from '../programs.ts'

/** Each wait is a multiple of this. Work, crashes and holds take much less. */
export const unitMs = 2 * hour
export const maxAttempts = 2

export interface Step {
  readonly kind: 'step'
  readonly name: string
  /** Its backoff. */
  readonly ms: number
  readonly mustFinish?: boolean
  readonly isTransactional?: boolean
  readonly storeAttemptFirst?: boolean
  /** Whether its first attempt returns `retry`, and whether the work then ends with `reject`. */
  readonly retries?: boolean
  readonly isDeclined?: boolean
  /** What an attempt that takes a while does about its signal. */
  readonly slow?: 'obeys' | 'ignores' | undefined
}

/** The signal of a `receive` is sent `ms` after its job has begun, so it may come early. */
interface Wait {
  readonly kind: 'sleep' | 'receive'
  readonly name: string
  readonly ms: number
  readonly mustFinish?: boolean
}

export interface Children {
  readonly kind: 'children'
  readonly name: string
  readonly jobs: readonly Job[]
  readonly afterMs: number
  readonly timeoutMs: number | undefined
  readonly mustFinish?: boolean
}

export type Call = Step | Wait | Children

const constructs = [
  ...['then', 'then', 'catch', 'undo', 'finally', 'all', 'settled', 'race'],
  ...['abortLoser', 'deadline', 'change'],
] as const

/** The names of its parts begin with its own. The parts of a `change` are the old path and the new one. */
interface Construct {
  readonly kind: (typeof constructs)[number]
  readonly name: string
  readonly parts: readonly [Program, Program]
  /** The time of a `deadline`. */
  readonly ms: number
}

export type Program = Call | Construct

export interface Job {
  readonly name: string
  readonly program: Program
  /** The revision of the release that first runs it. */
  readonly revision: 1 | 2
  readonly signals: readonly Wait[]
  /** The work of a job whose handler is no workflow. It replaces `program`. */
  readonly plain?: Step
}

/** When the first job is cancelled. A name is that of a slow step, or of a `receive` whose signal has just been sent. */
export type Cancellation = 'never' | 'beforeStart' | { readonly afterMs: number } | { readonly at: string }

/** What a call inherits from the constructs around it. A cleanup `undoes` the calls whose names begin with that text. */
export interface Scope {
  readonly signal?: AbortSignal | undefined
  readonly mustFinish?: boolean | undefined
  readonly undoes?: string
}

/**
 * - `none`: there is one release.
 * - `guarded`: instances of two releases alternate, and the new one asks for the revision of the job.
 * - `unguarded`: the new release always takes the new path. It gets jobs that wait on the old path, and is then rolled back.
 */
export type Change = 'none' | 'guarded' | 'unguarded'

export function generate(seed: number, change: Change): Job {
  const { below, pick } = randomOf(seed)
  const isOneIn = (count: number) => below(count) === 0
  const duration = () => unitMs * (1 + below(6))
  const job = (name: string, depth: number, isFirst = false): Job => {
    const signals: Wait[] = []
    const call = (own: string): Call => {
      const common = { name: own, ms: duration(), mustFinish: isOneIn(6) }
      const kind = pick('step', 'step', 'step', 'sleep', 'receive')
      if (kind === 'receive') signals.push({ ...common, kind })
      if (kind !== 'step') return { ...common, kind }
      return {
        ...{ ...common, kind, isTransactional: isOneIn(3), storeAttemptFirst: isOneIn(3) },
        ...{ retries: isOneIn(2), isDeclined: isOneIn(8), slow: pick(undefined, 'obeys', 'ignores') },
      }
    }
    const plainJob = (own: string): Job => {
      const plain: Step = { kind: 'step', name: own, ms: 0, isDeclined: isOneIn(4), slow: 'ignores' }
      return { name: own, program: plain, revision: 1, signals: [], plain }
    }
    const childrenOf = (own: string, left: number): Job[] => {
      const create = isOneIn(2) ? plainJob : (child: string) => job(child, left)
      return pick(['x'], ['x'], ['x', 'y']).map((letter) => create(own + letter))
    }
    const node = (own: string, left: number, mustChange = false): Program => {
      if (left <= 0) return call(own)
      if (!mustChange && isOneIn(3))
        return {
          kind: 'children',
          name: own,
          jobs: childrenOf(own, left - 1),
          ...{ afterMs: pick(0, 0, duration()), timeoutMs: pick(undefined, duration()) },
          mustFinish: isOneIn(10),
        }
      const changesHere = mustChange && (left === 1 || isOneIn(4))
      const kind = changesHere ? 'change' : pick(...constructs)
      const changingPart = mustChange && !changesHere ? pick('a', 'b') : undefined
      const first = node(`${own}a`, left - 1, changingPart === 'a')
      if (kind === 'change' && change === 'none') return first
      const second =
        changingPart === 'b' ? node(`${own}b`, left - 1, true) : node(`${own}b`, left - 1 - below(2))
      // A release either replaces the old path, or adds a part before it.
      const added: Program = { kind: 'then', name: own, ms: 0, parts: [second, first] }
      const parts = [first, kind === 'change' ? pick(second, added) : second] as const
      return { kind, name: own, ms: duration(), parts }
    }
    const body = node(`${name}a`, depth, isFirst && change !== 'none')
    const program: Program = isOneIn(2)
      ? { kind: 'finally', name, ms: 0, parts: [body, call(`${name}b`)] }
      : body
    return { name, program, revision: change === 'guarded' ? pick(1, 2) : 1, signals }
  }
  return job('p', pick(1, 2, 2, 3, 3, 4), true)
}

/** What differs between plain JavaScript and a workflow, and between releases. */
export interface Runtime {
  readonly call: (call: Call, scope: Scope) => Promise<unknown>
  readonly takesNewPath: (change: Construct) => boolean
}

/** The function of a job, which is the same on both sides. */
export async function evaluate(program: Program, runtime: Runtime, scope: Scope = {}): Promise<unknown> {
  if (!('parts' in program))
    return runtime.call(program, {
      ...scope,
      mustFinish: scope.mustFinish ?? (program.mustFinish || undefined),
    })
  const { kind, name, ms, parts } = program
  const [first, second] = parts
  const run = (part: Program, more: Scope = {}) => evaluate(part, runtime, { ...scope, ...more })
  const cleanUp = async () => {
    const cleanup = { signal: undefined, mustFinish: true, undoes: first.name }
    await run({ kind: 'step', name: `${name}u`, ms: unitMs }, cleanup)
    await run(second, cleanup)
  }
  const controller = new AbortController()
  const abortable = () => ({
    signal: AbortSignal.any([controller.signal, scope.signal ?? controller.signal]),
  })
  switch (kind) {
    case 'then':
      return [await run(first), await run(second)]
    case 'catch':
      return run(first).catch(async (error: unknown) => [codeOf(error), await run(second)])
    case 'undo':
      return run(first).catch(async (error: unknown) => {
        await cleanUp()
        throw new Error('undone', { cause: error })
      })
    case 'finally':
      return run(first).finally(cleanUp)
    case 'all':
      return Promise.all([run(first), run(second)])
    case 'settled':
      return (await Promise.allSettled([run(first), run(second)])).map((one) =>
        'value' in one ? one.value : codeOf(one.reason),
      )
    case 'race':
      return Promise.race([run(first), run(second)])
    case 'abortLoser':
      return Promise.race([run(first, abortable()), run(second, abortable())]).finally(() => {
        controller.abort()
      })
    case 'deadline':
      run({ kind: 'sleep', name: `${name}d`, ms }).then(controller.abort.bind(controller), () => undefined)
      return run(first, abortable())
    case 'change':
      return run(runtime.takesNewPath(program) ? second : first)
  }
}

/** What the work of steps can see and do. */
export interface Surroundings {
  /** Each call of work, and what it has done. */
  readonly effects: string[]
  readonly pause: (name: string) => Promise<void>
  /** Cancels the first job, if that is to happen at this name. */
  readonly reach: (name: string) => Promise<void>
}

/** One attempt, which is also the same on both sides. A cleanup counts the effects that it can undo, so it must not overtake one. */
export async function attemptWork(
  { name, retries, isDeclined, slow }: Step,
  { attempt, signal, undoes }: Scope & { readonly attempt: number; readonly signal: AbortSignal },
  { effects, pause, reach }: Surroundings,
): Promise<'done' | 'retry' | 'reject'> {
  effects.push(`called ${name}/${String(attempt)}`)
  if (retries === true && attempt === 1) return 'retry'
  if (slow !== undefined) {
    await pause(name)
    await reach(name)
    await pause(name)
  }
  if (slow === 'obeys' && signal.aborted) return 'retry'
  if (isDeclined === true) return 'reject'
  const undone = effects.filter((one) => undoes !== undefined && one.startsWith(`did ${undoes}`))
  effects.push(`did ${name}, and undid ${String(undone.length)}`)
  return 'done'
}

/** An attempt whose end a crash or stop has kept from being stored. With `storeAttemptFirst`, its work may not have been called. */
export interface LostAttempt {
  readonly name: string
  readonly attempt: number
  readonly wasCalled: boolean
}

/** The outcome of each job that has begun, by its name, and the sorted effects. */
export interface Ending {
  readonly outcomes: Readonly<Record<string, unknown>>
  readonly effects: readonly string[]
}
