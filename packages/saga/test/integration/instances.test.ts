import { describe, expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler, failureOf, postpone, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { by } from '../../../../integration-tests/support/operations/in-memory.ts'
import { encryption } from '../../../../integration-tests/support/payloads/keys.ts'
import { journalSaga, noted, opened, work } from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { hour, id, openSaga, working } from './open-saga.ts'

const command = defineContract<string>({ name: 'command', version: 1 })
const relayed = defineContract<string>({ name: 'relayed', version: 1 })
const key = () => id

describe.each(storageKinds)('the instances of a saga in %s', (kind) => {
  const open = openSaga.bind(undefined, kind)

  it.each([
    ['block', 'before'],
    ['block', 'after'],
    ['park', 'before'],
    ['park', 'after'],
  ] as const)(
    'inherit no blocked key, with %s and a failure %s the restart',
    async (onKeyDeadLetter, when) => {
      const ran: string[] = []
      let isSlow = when === 'after'
      const handler = defineHandler({
        contract: command,
        handle(text) {
          if (text !== 'charge May') return void ran.push(text)
          return isSlow ? postpone({ afterMs: hour }) : reject({ code: 'BAD' })
        },
      })
      const saga = journalSaga({
        opening: { restart: true },
        async after(month, { send }) {
          for (const verb of ['charge', 'ship']) await send(command, `${verb} ${month}`)
        },
      })
      await using bus = await open(saga, { handlers: [working, handler], worker: { onKeyDeadLetter } })
      for (const text of ['May', 'June']) await bus.begin({ text, does: 'complete' })
      isSlow = false
      await bus.advance(2 * hour)
      expect(ran).toEqual(['charge June', 'ship June'])
      expect(await bus.codes()).toEqual(['BAD', 'KEY_PARKED'])
    },
  )

  it.each([
    ['a step', command],
    ['the handler of its command', relayed],
  ])('hear only of their own failures, if %s has sent the message', async (_, contract) => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, {
          key,
          restart: true,
          handle: ({ text }, { send }) => send(contract, text, { afterMs: hour }).then(() => []),
        }),
        on(noted, { key, instance: 'current', handle: (_, state, { complete }) => (complete(), state) }),
        on(failureOf(command), { key, handle: ({ message }, state) => [...state, message] }),
      ],
    })
    await using bus = await open(saga, {
      encryption,
      handlers: [
        defineHandler({
          contract: relayed,
          handle: async (text, { send }) => {
            await send(command, text)
          },
        }),
        defineHandler({ contract: command, handle: () => reject({ code: 'BAD' }) }),
      ],
    })
    await bus.begin({ text: 'May' })
    await bus.note('end')
    await bus.begin({ text: 'June' })
    await bus.advance(2 * hour)
    expect([await bus.state(), (await bus.codes()).sort()]).toEqual([['June'], ['BAD', 'BAD', 'SAGA_ENDED']])
  })

  it('inherit no blocked key from a process whose clock is ahead', async () => {
    const ran: string[] = []
    const handler = defineHandler({
      contract: command,
      handle: (text) => (text === 'May' ? reject({ code: 'BAD' }) : void ran.push(text)),
    })
    const saga = journalSaga({ opening: { restart: true }, after: (month, { send }) => send(command, month) })
    await using bus = await open(saga, { handlers: [working, handler] })
    const ahead = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + hour)
    await bus.begin({ text: 'May', does: 'complete' })
    ahead.mockRestore()
    await bus.begin({ text: 'June' })
    expect(ran).toEqual(['June'])
  })

  describe('that have been replaced', () => {
    async function openAfter(...months: string[]) {
      const ran: string[] = []
      const saga = journalSaga({
        steps: ({ start, on, onJob }) => [
          start(opened, {
            key,
            restart: true,
            async handle({ text }, { send, complete }) {
              if (text === 'May') await send(command, text, { afterMs: hour })
              complete()
              return [text]
            },
          }),
          on(failureOf(command), {
            key,
            handle: (_, state) => state,
            late: (_, state, { send }) => send(work, 'undo').then(() => [...state, 'failed']),
          }),
          onJob(work, {
            handle: (_, state) => state,
            late: (_, state, saga) => (ran.push(saga.key, ...state), state),
          }),
        ],
      })
      const failing = defineHandler({ contract: command, handle: () => reject({ code: 'BAD' }) })
      const bus = await open(saga, { encryption, handlers: [working, failing] })
      for (const text of months) await bus.begin({ text })
      return { ...bus, ran }
    }

    it('compensate in late, with their own state', async () => {
      await using bus = await openAfter('April', 'May', 'June')
      await bus.advance(2 * hour)
      expect([bus.ran, await bus.state(), await bus.codes()]).toEqual([
        [id, 'May', 'failed'],
        ['June'],
        ['BAD'],
      ])
    })

    it('leave a dead letter after the next restart', async () => {
      await using bus = await openAfter('May', 'June', 'July')
      await bus.advance(2 * hour)
      expect([bus.ran, await bus.codes()]).toEqual([[], ['BAD', 'SAGA_ENDED']])
    })

    it('are erased with their business key', async () => {
      await using bus = await openAfter('May', 'June')
      await createOperations({
        storage: bus.storage,
        principal: 'admin',
        credentials: { application: ['app'] },
      }).erase({ orderingKey: id }, by)
      await bus.advance(2 * hour)
      expect([bus.ran, await bus.codes()]).toEqual([[], ['BAD', 'SAGA_STATE_INVALID']])
    })
  })

  it('hear of a failure from the handler that has started them for their predecessor', async () => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, { key, restart: true, handle: ({ text }) => [text] }),
        on(noted, {
          key,
          instance: 'current',
          async handle(_, state, { send, complete }) {
            for (const month of ['May', 'June']) await send(relayed, month)
            complete()
            return state
          },
        }),
        on(failureOf(command), { key, handle: ({ message }, state) => [...state, `${message} failed`] }),
      ],
    })
    await using bus = await open(saga, {
      handlers: [
        defineHandler({
          contract: relayed,
          async handle(text, { send }) {
            if (text === 'June') await send(opened, { id, text })
            await send(command, text, { afterMs: hour })
          },
        }),
        defineHandler({ contract: command, handle: () => reject({ code: 'BAD' }) }),
      ],
    })
    await bus.begin({ text: 'May' })
    await bus.note('renew')
    await bus.advance(2 * hour)
    expect(await bus.state()).toEqual(['June', 'June failed'])
  })

  it('hold only their own timeouts with a message that lacks its business key', async () => {
    await using bus = await open(journalSaga(), {
      encryption,
      middleware: [
        ({ contract }, next) => (contract.name === noted.name ? postpone({ afterMs: hour }) : next()),
      ],
    })
    const keys = Array.from({ length: 12 }, (_, index) => `slow ${String(index)}`)
    for (const one of keys) await bus.send(noted, { id: one, text: 'a' }, { afterMs: 0 })
    for (const one of [...keys, id]) await bus.send(opened, { id: one, text: 'start', timeoutMs: 1000 })
    await bus.runUntilIdle()
    await bus.advance(2000)
    expect(await bus.state()).toEqual(['start', 'due'])
    for (const one of keys) expect((await bus.readSaga(journalSaga(), one))?.state).toEqual(['start'])
  })

  it('wait only for their own older messages of a shared ordering key', async () => {
    let isSlow = true
    await using bus = await open(journalSaga(), {
      encryption,
      middleware: [
        ({ contract }, next) =>
          isSlow && contract.name === noted.name ? postpone({ afterMs: hour / 20 }) : next(),
      ],
    })
    const shop = { orderingKey: 'shop' }
    const stateOf = async (one: string) => (await bus.readSaga(journalSaga(), one))?.state
    for (const one of ['a', 'b'])
      await bus.deliver(noted, { id: one, text: 'older' }, { ...shop, afterMs: 0 })
    for (const one of ['b', 'c']) await bus.deliver(opened, { id: one, text: 'start' }, shop)
    expect([await stateOf('b'), await stateOf('c')]).toEqual([undefined, ['start']])
    isSlow = false
    await bus.advance(2 * hour)
    expect(await stateOf('b')).toEqual(['start', 'older'])
  })

  it('do not wait for a delayed message of the same ordering key', async () => {
    await using bus = await open()
    await bus.send(noted, { id, text: 'later' }, { orderingKey: 'invoice', afterMs: hour })
    await bus.deliver(opened, { id, text: 'start' }, { orderingKey: 'invoice' })
    expect(await bus.state()).toEqual(['start'])
  })
})
