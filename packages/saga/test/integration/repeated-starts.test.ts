import { describe, expect, it } from '@jest/globals'
import { defineHandler, defineJob, failureOf } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { by } from '../../../../integration-tests/support/operations/in-memory.ts'
import { encryption } from '../../../../integration-tests/support/payloads/keys.ts'
import {
  journalSaga,
  noted,
  opened,
  type Note,
} from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { id, openSaga } from './open-saga.ts'

const key = () => id

describe.each(storageKinds)('a repeated start in %s', (kind) => {
  const open = openSaga.bind(undefined, kind)

  it('causes no reaction and blocks no key, unlike a late message', async () => {
    const asked = defineJob<Note, number>({ name: 'asked', version: 1 })
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key, handle: () => [] }),
        start(asked, { key, handle: () => [], result: () => 1 }),
        on(noted, { key, handle: (_, state, { complete }) => (complete(), state) }),
      ],
    })
    const reactions: string[] = []
    await using bus = await open(saga, {
      groups: { journal: { onKeyDeadLetter: 'block' } },
      handlers: [opened, asked, noted].map((contract) =>
        defineHandler({
          contract: failureOf(contract),
          handle: ({ message }) => void reactions.push(message.text),
        }),
      ),
    })
    await bus.begin()
    await bus.deliver(asked, { id, text: 'during' })
    await bus.note('end')
    await bus.begin({ text: 'after' })
    await bus.note('late')
    expect(await bus.codes()).toEqual(['SAGA_ALREADY_STARTED', 'SAGA_ENDED', 'SAGA_ENDED'])
    expect(reactions).toEqual(['late'])
  })

  it('causes no reaction if its contract has an on step too', async () => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key, handle: (_, { complete }) => (complete(), []) }),
        on(opened, { key, handle: (_, state) => state }),
      ],
    })
    const reactions: unknown[] = []
    await using bus = await open(saga, {
      handlers: [defineHandler({ contract: failureOf(opened), handle: (one) => void reactions.push(one) })],
    })
    await bus.begin()
    await bus.begin()
    expect([await bus.codes(), reactions]).toEqual([['SAGA_ENDED'], []])
  })

  it('is skipped with ignoreEnded', async () => {
    await using bus = await open(journalSaga({ opening: { ignoreEnded: true } }))
    await bus.begin({ does: 'complete' })
    await bus.begin({ text: 'again' })
    expect([await bus.state(), await bus.codes()]).toEqual([['start'], []])
  })

  it('runs once after an operator has freed the key of an aborted instance', async () => {
    await using bus = await open()
    const operations = createOperations({ storage: bus.storage })
    const end = (freeKey: boolean) =>
      operations.act({ action: 'endSaga', saga: 'journal', key: id, freeKey }, by)
    await bus.begin()
    await end(false)
    await bus.begin({ text: 'again', does: 'complete' })
    await end(true)
    await bus.note('a')
    expect(await bus.state()).toEqual(['start', 'late a'])
    await bus.redrive()
    await expect(end(true)).rejects.toThrow('is not running')
    await bus.begin({ text: 'third' })
    expect([await bus.state(), await bus.codes()]).toEqual([['again'], ['SAGA_ENDED']])
  })

  it.each([
    ['running', {}, ['again']],
    ['completed', { does: 'complete' }, undefined],
  ] as const)(
    'runs after the loss of an encryption key only if the instance was running: %s',
    async (_, note, state) => {
      await using bus = await open(journalSaga(), { encryption })
      await bus.begin(note)
      await createOperations({
        storage: bus.storage,
        principal: 'admin',
        credentials: { application: ['app'] },
      }).erase({ encryptionKey: encryption.currentKey, cancelUnfinished: true }, by)
      await bus.begin({ text: 'again' })
      expect(await bus.state()).toEqual(state)
    },
  )
})

it('refuses ignoreEnded beside restart', () => {
  expect(() => journalSaga({ opening: { ignoreEnded: true, restart: true } })).toThrow('beside ignoreEnded')
})

it('refuses an on step without instance beside restart', () => {
  expect(() =>
    journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key: ({ id }) => id, restart: true, handle: () => [] }),
        on(noted, { key: ({ id }) => id, handle: (_, state) => state }),
      ],
    }),
  ).toThrow('expected instance in on(noted)')
})
