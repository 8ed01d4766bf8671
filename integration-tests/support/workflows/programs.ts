/* Generated workflows. This file and the reference import nothing of LiteBus. */

export const hour = 3_600_000
/** Every program has ended long before this time. */
export const farMs = 500 * hour
export const defaultAttempts = 4

export interface Step {
  readonly kind: 'step'
  readonly name: string
  readonly isTransactional: boolean
  /** The number of attempts that fail. */
  readonly failures: number
  /** `nested` throws an error whose code is in its data, and `final` one that is not retried. */
  readonly how: 'throw' | 'retry' | 'reject' | 'nested' | 'final'
  readonly maxAttempts?: number
}

/** Takes a known time and has no effect, so that a race of two has a clear winner. */
interface Timed {
  readonly kind: 'sleep' | 'postponed' | 'quietChild' | 'answer' | 'noAnswer' | 'lateChild'
  readonly name: string
  readonly ms: number
  readonly mustFinish?: boolean
}

export type Leaf =
  Step | Timed | { readonly kind: 'earlySignals' | 'children' | 'farChild'; readonly name: string }

const constructs = [
  'then',
  'then',
  'catch',
  'undo',
  'wrap',
  'finally',
  'all',
  'settled',
  'limit',
  'race',
] as const
export type Program =
  | Leaf
  | { readonly kind: (typeof constructs)[number]; readonly parts: readonly [Program, Program, ...Program[]] }

/** What happens at a write of a step, by the number of that write. */
export type Faults = ReadonlyMap<number, 'crashBefore' | 'crashAfter' | 'stop'>

/** How a program has ended. The effects are sorted. */
export interface Ending {
  readonly outcome: unknown
  readonly effects: readonly string[]
}

/** Choices that repeat with their seed. */
export function randomOf(seed: number) {
  let state = Math.imul(seed, 2654435761) | 1
  const below = (limit: number) => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) % limit
  }
  const pick = <const T extends readonly unknown[]>(...all: T) => all[below(all.length)] as T[number]
  return { below, pick }
}

/** If the first branch of `all` or `limit` can fail, the others wait only with `mustFinish`, since a workflow that has ended drops its other waits. */
export function generate(seed: number): { program: Program; leaves: Leaf[]; faults: Faults } {
  const { below, pick } = randomOf(seed)
  const leaves: Leaf[] = []
  const leaf = (fields: object) => {
    const made = { name: `s${String(leaves.length)}`, ...fields } as Leaf
    leaves.push(made)
    return made
  }
  const timed = (ms: number) =>
    leaf({ kind: pick('sleep', 'postponed', 'quietChild', 'answer', 'noAnswer', 'lateChild'), ms })
  const step = (mayFail: boolean, fails = mayFail && below(4) === 0) => {
    const maxAttempts = pick(undefined, undefined, 1, 2, 6)
    const limit = maxAttempts ?? defaultAttempts
    return leaf({
      kind: 'step',
      isTransactional: below(2) === 0,
      failures: fails ? limit : pick(0, 0, below(limit)),
      how: pick('throw', 'retry', 'nested', ...(fails ? (['reject', 'final'] as const) : [])),
      ...(maxAttempts && { maxAttempts }),
    })
  }
  const race = (winner: Program, loser: Program): Program => ({
    kind: 'race',
    parts: pick([winner, loser], [loser, winner]),
  })
  const node = (depth: number, mayFail: boolean, mayWait = true): Program => {
    if (depth === 0 || below(8) === 0) {
      if (!mayWait)
        return below(5) === 0
          ? leaf({ kind: pick('postponed', 'quietChild'), ms: 2 * hour, mustFinish: true })
          : step(mayFail)
      const kind = pick('step', 'step', 'step', 'step', 'step', 'timed', 'race', 'earlySignals', 'children')
      if (kind === 'race') return race(timed(hour), timed(3 * hour))
      return kind === 'step' ? step(mayFail) : kind === 'timed' ? timed(4 * hour) : leaf({ kind })
    }
    const kind = pick(...constructs)
    const isParallel = kind === 'all' || kind === 'limit'
    const firstFails = kind === 'catch' || (isParallel && mayFail && below(2) === 0)
    const part = (isFirst = false) =>
      node(
        depth - 1,
        kind === 'settled' || (firstFails && isFirst) || (mayFail && !isParallel),
        mayWait && (isFirst || !isParallel || !firstFails),
      )
    if (kind === 'race')
      return mayWait ? race(part(), leaf({ kind: pick('sleep', 'noAnswer', 'farChild'), ms: farMs })) : part()
    return {
      kind,
      parts: ['catch', 'undo', 'wrap', 'finally'].includes(kind)
        ? [part(true), part()]
        : [firstFails && below(2) === 0 ? step(true, true) : part(true), part(), part()],
    }
  }
  const program = node(1 + below(3), true)
  const faults = Array.from(
    { length: below(3) },
    () => [below(2 * leaves.length), pick('crashBefore', 'crashAfter', 'stop')] as const,
  )
  return { program, leaves, faults: new Map(faults) }
}

/** The control flow of a program, which is the same on both sides. */
export async function evaluate(
  program: Program,
  runLeaf: (leaf: Leaf) => Promise<unknown>,
): Promise<unknown> {
  if (!('parts' in program)) return runLeaf(program)
  const run = (part: Program) => evaluate(part, runLeaf)
  const { kind, parts } = program
  const [first, second] = parts
  switch (kind) {
    case 'then': {
      const values = []
      for (const part of parts) values.push(await run(part))
      return values
    }
    case 'catch':
    case 'undo':
    case 'wrap':
      try {
        return await run(first)
      } catch (error) {
        const value = await run(second)
        if (kind === 'catch') return [viewOf(error), value]
        throw kind === 'undo' ? error : new Error('wrapped', { cause: error })
      }
    case 'finally':
      try {
        return await run(first)
      } finally {
        await run(second)
      }
    case 'all':
      return Promise.all(parts.map(run))
    case 'race':
      return Promise.race(parts.map(run))
    case 'settled':
      return (await Promise.allSettled(parts.map(run))).map((one) =>
        'value' in one ? one.value : viewOf(one.reason),
      )
    case 'limit': {
      const limit = limiter(2)
      return Promise.all(parts.map((part) => limit(() => run(part))))
    }
  }
}

/** The error that a workflow names in `finalErrors`. */
export class Refused extends Error {}

/** What a step throws. Each step fails with a code of its own. */
export function errorOf({ name, how }: Step): Error {
  const code = name.toUpperCase()
  if (how === 'final') return Object.assign(new Refused('refused'), { code })
  const response = { headers: {}, data: { issues: [{ name, at: new Date(0) }] } }
  return Object.assign(new Error('unavailable'), { code, ...(how === 'nested' && { response }) })
}

/** The code of the dead letter that an error or its cause makes. That of a final error is its key. */
export function codeOf(error: unknown): string {
  const { code, cause } = error as { code?: string; cause?: unknown }
  return error instanceof Refused ? 'REFUSED' : (code ?? codeOf(cause))
}

/** All that a `catch` decides on. */
function viewOf(error: unknown): unknown {
  const { code, cause, response } = error as {
    code?: string
    cause?: unknown
    response?: { data: { issues: { name: string; at: Date }[] } }
  }
  if (code === undefined) return viewOf(cause)
  return [
    code,
    error instanceof Refused,
    response?.data.issues.map(({ name, at }) => [name, at.getTime()]) ?? [],
  ]
}

function limiter(free: number) {
  const waiting: (() => void)[] = []
  return async (work: () => Promise<unknown>) => {
    if (free-- <= 0) await new Promise<void>((resolve) => waiting.push(resolve))
    try {
      return await work()
    } finally {
      free++
      waiting.shift()?.()
    }
  }
}
