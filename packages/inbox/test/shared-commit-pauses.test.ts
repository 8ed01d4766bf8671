import { expect, it } from '@jest/globals'
import { defineContract, silentLogger } from '@litebus/core'
import { createSharedCommitPauses } from '../src/shared-commit-pauses.ts'

const handler = { contract: defineContract({ name: 'job', version: 1 }) }
const deadlock = { condition: 'deadlock', code: 'DEADLOCK' } as const
const store = { explainError: (error: unknown) => (error === deadlock ? deadlock : undefined) }

it('doubles the pause of shared commits while deadlocks recur, and starts again after a quiet time', () => {
  let seconds = 0
  const pauses = createSharedCommitPauses({ monotonic: () => seconds * 1000 }, silentLogger, store)
  const pauseAfter = (quietSeconds: number) => {
    const start = (seconds += quietSeconds)
    // Concurrent transactions fail together.
    pauses.failed(handler, deadlock)
    pauses.failed(handler, deadlock)
    while (pauses.isPaused(handler)) seconds += 1
    return seconds - start
  }
  expect([0, 1, 1, 1, 1, 1, 1, 1, 600].map(pauseAfter)).toEqual([10, 20, 40, 80, 160, 320, 600, 600, 10])
})

it('does not pause for other errors, other handlers or batch handlers', () => {
  const pauses = createSharedCommitPauses({ monotonic: () => 0 }, silentLogger, store)
  const batchHandler = { ...handler, batch: {} }
  for (const error of [null, 'text', new Error('duplicate')]) pauses.failed(handler, error)
  for (const other of [{ ...handler }, batchHandler]) pauses.failed(other, deadlock)
  expect([pauses.isPaused(handler), pauses.isPaused(batchHandler)]).toEqual([false, false])
})
