import { expect, it } from '@jest/globals'
import { silentLogger, type LogFields, type Logger } from '@litebus/core'
import { bench } from './arrange.ts'

const rejected = {
  kind: 'rejected',
  failure: { category: 'REJECTED', code: 'NO' },
} as const

function keyWarnings() {
  const seen: (LogFields | undefined)[] = []
  const warn: Logger['warn'] = (text, fields) => {
    if (text.startsWith('ordering keys are blocked')) seen.push(fields)
  }
  return { seen, logger: { ...silentLogger, warn } }
}

it('logs how many ordering keys are blocked by dead letters, at most once a minute', async () => {
  const { add, clock, processor } = bench()
  const { seen, logger } = keyWarnings()
  const rejects = processor(() => rejected, { logger })
  await add('ann', 'ann', 'bob', undefined)
  await rejects.processPending()
  await clock.advance(20_000)
  expect(seen).toEqual([{ processor: 'inbox', keysBlocked: 2 }])
  await add('eve')
  await rejects.processPending()
  await clock.advance(30_000)
  expect(seen).toHaveLength(1)
  await clock.advance(30_000)
  expect(seen.slice(1)).toEqual([{ processor: 'inbox', keysBlocked: 3 }])
  await rejects.stop()
})

it.each([
  ['dead letters have no key', undefined, 'block'],
  ['later messages go on without them', 'ann', 'skip'],
] as const)('logs nothing when %s', async (_, key, onKeyDeadLetter) => {
  const { add, clock, processor } = bench()
  const { seen, logger } = keyWarnings()
  const rejects = processor(() => rejected, { logger, onKeyDeadLetter })
  await add(key)
  await rejects.processPending()
  await clock.advance(120_000)
  await rejects.stop()
  expect(seen).toEqual([])
})

it('does not query the store after a stop', async () => {
  const { add, clock, processor, storage } = bench()
  const { seen, logger } = keyWarnings()
  const rejects = processor(() => rejected, { logger, store: storage.inbox })
  await add('ann')
  await rejects.processPending()
  await rejects.stop()
  await clock.advance(120_000)
  expect(seen).toEqual([])
})
