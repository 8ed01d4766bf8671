import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import { defineSaga, readSaga } from '../src/index.ts'
import { memoryStorage } from '@litebus/storage-memory'
import { inMemory, minute } from '../../../integration-tests/support/operations/in-memory.ts'
import { journalSaga, noted, opened, work } from '../../../integration-tests/support/sagas/journal-saga.ts'

const handlers = [defineHandler({ contract: work, handle: () => 1 })]
const step = { key: () => 'k', handle: () => [] }

it.each<[string, Parameters<typeof journalSaga>[0]]>([
  ['a list with a start', { steps: ({ on }) => [on(noted, step)] }],
  ['one start of opened', { steps: ({ start }) => [start(opened, step), start(opened, step)] }],
  [
    'one key function',
    { steps: ({ start, on }) => [start(opened, step), on(opened, { ...step, key: String })] },
  ],
  // @ts-expect-error -- the key is missing
  ['start(opened).key', { steps: ({ start }) => [start(opened, { handle: () => [] })] }],
  // @ts-expect-error -- it is not a job
  ['defineJob', { steps: ({ onJob }) => [onJob(noted, { handle: () => [] })] }],
  // @ts-expect-error -- only a job has a result
  ['a job for the result', { steps: ({ start }) => [start(opened, { ...step, result: () => 1 })] }],
  // @ts-expect-error -- the result is a number
  ['no ignoreMissing', { steps: ({ on }) => [on(work, { ...step, ignoreMissing: true, result: () => '' })] }],
  ['retentionMs', { retentionMs: -1 }],
])('defineSaga expects %s', (text, options) => {
  expect(() => journalSaga(options)).toThrow(text)
})

it.each([
  ['a job of this service', { handlers: [] }],
  ['its saga alone', { sagas: [journalSaga(), journalSaga()] }],
  ['sagas from defineSaga', { sagas: [undefined as never] }],
  ['the option transaction', { storage: { ...memoryStorage(), lendsTransactions: false } }],
])('a bus with sagas expects %s', (text, options) => {
  expect(() => createBus({ storage: memoryStorage(), sagas: [journalSaga()], handlers, ...options })).toThrow(
    text,
  )
})

it('a running bus deletes ended instances after their retention', async () => {
  const saga = journalSaga({ retentionMs: 2 * minute })
  await using service = await inMemory({ sagas: [saga], handlers })
  const { bus, clock } = service
  await bus.send(opened, { id: 'ended', text: '', does: 'complete' })
  await bus.send(opened, { id: 'open', text: '' })
  const statuses = () =>
    Promise.all(['ended', 'open'].map(async (key) => (await readSaga(bus, saga, key))?.status))
  await clock.advance(1.5 * minute)
  expect(await statuses()).toEqual(['completed', 'running'])
  await clock.advance(2 * minute)
  expect(await statuses()).toEqual([undefined, 'running'])
})

it('infers a union state and the names of timeouts', () => {
  const saga = defineSaga({
    state: defineContract<{ stage: 'open'; due: number } | { stage: 'closed' }>({
      name: 'typed',
      version: 1,
    }),
    timeouts: {
      close(state, { setTimeout }) {
        setTimeout('wrong', { afterMs: state.stage === 'open' ? state.due : 0 })
        // @ts-expect-error -- no such timeout
        setTimeout('other', { afterMs: 0 })
        return { stage: 'closed' }
      },
      // @ts-expect-error -- due is missing
      wrong: () => ({ stage: 'open' }),
    },
    steps: ({ start }) => [start(opened, { key: ({ id }) => id, handle: () => ({ stage: 'open', due: 1 }) })],
  })
  expect(saga.name).toBe('typed')
})
