import { expect, it } from '@jest/globals'
import { sleep, type LimitPatch } from '@litebus/core/adapter'
import type { ProcessorTuning } from '../src/index.ts'
import { bench, succeed } from './arrange.ts'

/** Two processors work on a backlog of messages that take a second each. */
async function startTwo(options: ProcessorTuning) {
  const { add, clock, processor, storage } = bench()
  await add(...Array.from({ length: 1500 }, () => undefined))
  const { control } = storage
  const seen = { running: 0, most: 0, starts: 0 }
  const dispatch = async () => {
    seen.starts += 1
    seen.most = Math.max(seen.most, ++seen.running)
    await sleep(clock, 1000, new AbortController().signal)
    seen.running -= 1
    return succeed()
  }
  const subjects = [1, 2].map(() => processor(dispatch, { ...options, control }))
  for (const subject of subjects) subject.start()
  await clock.advance(500)
  return {
    /** What happens in ten seconds, once the change is read and the earlier runs have ended. */
    async after(patch: LimitPatch) {
      await control.limits.record({ group: 'default', actor: 'on-call', reason: 'test' }, patch)
      await clock.advance(3000)
      Object.assign(seen, { most: 0, starts: 0 })
      await clock.advance(10_000)
      return seen
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...subjects.map((subject) => subject.stop()), clock.advance(2000)])
    },
  }
}

it('running processors lower, raise and reset their concurrency', async () => {
  await using group = await startTwo({ concurrency: 4 })
  expect((await group.after({ concurrency: 1 })).most).toBe(2)
  expect((await group.after({ concurrency: 20 })).most).toBe(40)
  expect((await group.after({ globalConcurrency: 3 })).most).toBe(3)
  expect((await group.after({ concurrency: null, globalConcurrency: null })).most).toBe(8)
})

it('running processors change, lift and reset their shared rate', async () => {
  await using group = await startTwo({ rateLimit: { max: 1, perMs: 1000 } })
  expect((await group.after({ rateLimit: { max: 5, perMs: 1000 } })).starts).toBe(50)
  expect((await group.after({ rateLimit: false })).starts).toBe(160)
  expect((await group.after({ rateLimit: null })).starts).toBe(10)
})
