import { describe, expect, it } from '@jest/globals'
import { createOperations } from '@litebus/operations'
import { encryption } from '../../../../integration-tests/support/payloads/keys.ts'
import { journalSaga, noted, opened, work } from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { hour, id, openSaga } from './open-saga.ts'

const key = () => id
const opening = { restart: true }

describe.each(storageKinds)('a recurring key in %s', (kind) => {
  const open = openSaga.bind(undefined, kind)

  it('keeps a second start of a running instance as a dead letter', async () => {
    await using bus = await open(journalSaga())
    await bus.begin()
    await bus.begin({ text: 'again' })
    await bus.note('next')
    expect([await bus.state(), await bus.codes()]).toEqual([['start', 'next'], ['SAGA_ALREADY_STARTED']])
  })

  it('records a start that ignoreEnded lets it skip', async () => {
    await using bus = await open(journalSaga({ opening: { ignoreEnded: true } }))
    await bus.begin()
    const { id: messageId } = await bus.begin({ text: 'again' })
    expect([await bus.state(), await bus.codes()]).toEqual([['start'], []])
    const instance = await createOperations({ storage: bus.storage }).saga({
      saga: 'journal',
      key: id,
    })
    expect(instance?.steps.at(-1)).toMatchObject({ name: 'opened (skipped)', messageId })
  })

  it('keeps a second start as a dead letter, which can run after the end', async () => {
    await using bus = await open(journalSaga({ opening }))
    await bus.begin()
    await bus.begin({ text: 'again' })
    expect([await bus.state(), await bus.codes()]).toEqual([['start'], ['SAGA_ALREADY_STARTED']])
    await bus.note('end', { does: 'complete' })
    await bus.redrive()
    expect(await bus.state()).toEqual(['again'])
  })

  it('keeps a start after the end as a dead letter, which can run after retention', async () => {
    await using bus = await open(journalSaga({ retentionMs: 2 * hour }))
    await bus.begin({ does: 'complete' })
    await bus.advance(hour)
    await bus.begin({ text: 'again' })
    expect(await bus.deadLetters()).toMatchObject([
      { code: 'SAGA_ENDED', error: expect.stringContaining('restart') },
    ])
    await bus.advance(2 * hour)
    await bus.redrive()
    expect(await bus.state()).toEqual(['again'])
  })

  it('starts again without the jobs and the retention of the former instance', async () => {
    const saga = journalSaga({
      opening,
      retentionMs: hour,
      after: (text, { send }) => (text === 'start' ? send(work, 'old', { afterMs: hour }) : text !== 'bad'),
    })
    await using bus = await open(saga, { encryption })
    await bus.begin({ does: 'complete' })
    await bus.begin({ text: 'bad' })
    expect(await bus.state()).toEqual(['start'])
    await bus.begin({ text: 'again', timeoutMs: 2 * hour })
    await bus.advance(3 * hour)
    expect(await bus.readSaga(saga, id)).toMatchObject({
      status: 'running',
      state: ['again', 'due'],
      pendingJobs: 0,
    })
    expect(await bus.codes()).toEqual(['PLANNED', 'SAGA_ENDED'])
  })

  it('starts again behind the kept message that ends the instance', async () => {
    await using bus = await open(journalSaga({ opening }))
    await bus.note('end', { does: 'complete' })
    for (const text of ['first', 'second']) await bus.send(opened, { id, text })
    await bus.note('a')
    expect(await bus.state()).toEqual(['second', 'a'])
  })

  it('runs concurrent restarts one at a time', async () => {
    const steps: string[] = []
    const saga = journalSaga({
      opening,
      async after(text, { send }) {
        steps.push('begin')
        await send(work, text, { afterMs: hour })
        steps.push('end')
      },
    })
    await using bus = await open(saga, { encryption })
    for (let n = 0; n < 40; n++)
      await bus.send(opened, { id, text: 'start', does: 'complete' }, { afterMs: 0 })
    await bus.runUntilIdle()
    expect([steps.join(''), await bus.state()]).toEqual(['beginend'.repeat(40), ['start']])
  })

  it.each([
    [{}, []],
    [{ late: (_: unknown, state: string[]) => [...state, 'late'] }, ['late']],
  ])('ignores messages without a running instance, unless late takes them: %#', async (step, later) => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key, handle: () => [] }),
        on(noted, {
          ...step,
          key,
          ignoreMissing: true,
          handle: ({ text }, _, { complete }) => (complete(), [text]),
        }),
      ],
    })
    await using bus = await open(saga)
    await bus.note('before')
    expect(await bus.storage.inbox.sagas.list({}, { limit: 1 })).toEqual([])
    await bus.begin()
    for (const text of ['during', 'after']) await bus.note(text)
    expect([await bus.state(), await bus.codes()]).toEqual([['during', ...later], []])
  })
})
