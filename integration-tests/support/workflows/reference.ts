/* The rule of workflows: plain JavaScript in a process that never fails, where each step is a retry loop. */
import { setImmediate } from 'node:timers/promises'
import {
  codeOf,
  defaultAttempts,
  errorOf,
  evaluate,
  farMs,
  type Ending,
  type Leaf,
  type Program,
  type Step,
} from './programs.ts'

/** Runs a program in virtual time. */
export async function runPlain(program: Program): Promise<Ending> {
  const effects: string[] = []
  const timers: { at: number; resolve: () => void }[] = []
  let now = 0
  let outcome: { result: unknown } | { code: string } | undefined
  const sleep = (ms: number) => new Promise<void>((resolve) => timers.push({ at: now + ms, resolve }))
  const step = async (leaf: Step) => {
    const { name, isTransactional, failures, how, maxAttempts = defaultAttempts } = leaf
    for (let attempt = 1; ; attempt++) {
      effects.push(`called ${name}/${String(attempt)}`)
      if (attempt > failures || !isTransactional) effects.push(`sent ${name}/${String(attempt)}`)
      if (attempt > failures) return name
      if (how === 'reject' || how === 'final' || attempt === maxAttempts) throw errorOf(leaf)
      await sleep(1000)
    }
  }
  const runLeaf = async (leaf: Leaf): Promise<unknown> => {
    const { name } = leaf
    switch (leaf.kind) {
      case 'step':
        return step(leaf)
      case 'earlySignals':
        return ['first', 'second', 'timedOut']
      case 'children':
        effects.push(`child ${name}`, `child ${name}`)
        return [name, 'failed', name]
      case 'farChild':
        await sleep(farMs)
        // Only the success of its parent cancels a child.
        return outcome && 'code' in outcome && effects.push(`child ${name}`)
      case 'noAnswer':
        return sleep(leaf.ms).then(() => [name, 'timedOut'])
      case 'lateChild':
        return sleep(leaf.ms).then(() => [name, 'CHILD_CANCELLED'])
      case 'sleep':
      case 'postponed':
      case 'quietChild':
      case 'answer':
        return sleep(leaf.ms).then(() => name)
    }
  }
  evaluate(program, runLeaf).then(
    (result) => (outcome = { result }),
    (error: unknown) => (outcome = { code: codeOf(error) }),
  )
  for (;;) {
    await setImmediate()
    const next = timers.sort((a, b) => a.at - b.at).shift()
    if (next === undefined) return { outcome, effects: effects.sort() }
    now = next.at
    next.resolve()
  }
}
