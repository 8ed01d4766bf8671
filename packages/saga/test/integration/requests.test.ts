import { describe, expect, it } from '@jest/globals'
import { defineJob, reject } from '@litebus/core'
import { z } from 'zod'
import { journalSaga, noted, opened } from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { hour, id, openSaga } from './open-saga.ts'

const result = z.string().max(30)
const create = defineJob<string, string>({ name: 'create', version: 1, result })
const append = defineJob<string, string>({ name: 'append', version: 1, result })
const plain = defineJob<string>({ name: 'plain', version: 1 })
const key = () => id
const failed = (code: string) => ({ state: 'failed', failure: { code } })

describe.each(storageKinds)('a job for a saga in %s', (kind) => {
  async function open(hasOwnTransaction = false) {
    const saga = journalSaga({
      ...(hasOwnTransaction && { transaction: (work): Promise<void> => bus.transaction(work) }),
      steps: ({ start, on }) => [
        start(opened, { key, handle: () => [] }),
        start(create, { key, handle: (text) => [text], result: (_, text) => `created ${text}` }),
        on(noted, { key, handle: (_, state, { complete }) => (complete(), state) }),
        on(plain, { key, handle: (text) => [text] }),
        on(append, {
          key,
          handle: (text, state) => (text === 'bad' ? reject({ code: 'BAD' }) : [...state, text]),
          late: (_, state) => [...state, 'late'],
          result: (state) => state.join(),
        }),
      ],
    })
    const bus = await openSaga(kind, saga)
    const ask = async (job: typeof append, text: string) =>
      bus.jobOf(job, (await bus.deliver(job, text)).id).status()
    return { ...bus, ask }
  }

  it.each([false, true])(
    'gets the result that commits with the state; own transaction: %s',
    async (isOwn) => {
      await using bus = await open(isOwn)
      expect(await bus.ask(create, 'a')).toEqual({ state: 'succeeded', result: 'created a' })
      expect(await bus.ask(append, 'bad')).toMatchObject(failed('BAD'))
      expect(await bus.ask(append, 'x'.repeat(30))).toMatchObject(failed('RESULT_INVALID'))
      expect(await bus.ask(append, 'b')).toMatchObject({ result: 'a,b' })
      await bus.note('end')
      expect(await bus.ask(append, 'c')).toMatchObject({ result: 'a,b,late' })
    },
  )

  it.each([false, true])('keeps its place behind kept messages; own transaction: %s', async (isOwn) => {
    await using bus = await open(isOwn)
    await bus.note('end')
    await bus.send(create, 'a')
    const { id: jobId } = await bus.send(append, 'b')
    await bus.runUntilIdle()
    expect(await bus.jobOf(append, jobId).status()).toEqual({ state: 'succeeded', result: 'a,late' })
  })

  it('fails if no step runs', async () => {
    await using bus = await open()
    expect(await bus.ask(append, 'a')).toMatchObject(failed('SAGA_NOT_STARTED'))
    await bus.begin()
    expect(await bus.ask(create, 'a')).toMatchObject(failed('SAGA_ALREADY_STARTED'))
  })

  it.each([
    [false, {}],
    [true, { afterMs: 0 }],
  ])(
    'waits for the start if its step has no result; own transaction: %s, options: %j',
    async (isOwn, options) => {
      await using bus = await open(isOwn)
      const job = bus.jobOf(plain, (await bus.send(plain, 'early', options)).id)
      await bus.runUntilIdle()
      expect(await job.status()).toEqual({ state: 'waiting' })
      await bus.begin()
      expect([await job.status(), await bus.state()]).toEqual([{ state: 'succeeded' }, ['early']])
    },
  )

  it('fails if it has waited for the start in vain', async () => {
    await using bus = await open()
    const job = bus.jobOf(plain, (await bus.deliver(plain, 'early')).id)
    await bus.advance(25 * hour)
    expect(await job.status()).toMatchObject(failed('SAGA_NOT_STARTED'))
    await bus.storage.inbox.purge({ states: ['parked'] })
    expect(await job.status()).toEqual({ state: 'unknown' })
  })
})
