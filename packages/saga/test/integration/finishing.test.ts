import { describe, expect, it } from '@jest/globals'
import { defineContract, defineHandler, failureOf, reject } from '@litebus/core'
import { journalSaga, opened, work } from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { id, openSaga } from './open-saga.ts'

const command = defineContract<string>({ name: 'command', version: 1 })
const key = () => id

describe.each(storageKinds)('a saga in %s', (kind) => {
  const open = openSaga.bind(undefined, kind)

  it.each([
    [
      'compensates behind a command whose failure it has heard of',
      { hears: true, orderingKey: id },
      ['next', 'undo'],
    ],
    ['leaves its key blocked if only a handler hears of the failure', { hears: false, orderingKey: id }, []],
    ['leaves a key blocked that is not its own', { hears: true, orderingKey: 'account' }, []],
  ])('%s', async (_, { hears, orderingKey }, expected) => {
    const saga = journalSaga({
      steps: ({ start, on }) => [
        start(opened, {
          key,
          async handle(_, { send }) {
            for (const text of ['bad', 'next']) await send(command, text, { orderingKey })
            return []
          },
        }),
        on(failureOf(hears ? command : work), {
          key,
          handle: (_, state, { send }) => send(command, 'undo', { orderingKey }).then(() => state),
        }),
      ],
    })
    const ran: string[] = []
    await using bus = await open(saga, {
      handlers: [
        defineHandler({
          contract: command,
          handle: (text) => (text === 'bad' ? reject({ code: 'BAD' }) : void ran.push(text)),
        }),
        defineHandler({ contract: failureOf(command), handle: () => undefined }),
      ],
    })
    await bus.deliver(opened, { id, text: 'start' }, { tenantId: 't' })
    expect([ran, await bus.codes()]).toEqual([expected, ['BAD']])
  })

  it('compensates behind a failed job with an ordering key', async () => {
    const jobAfter: Record<string, string> = { start: 'bad', 'bad BAD': 'undo' }
    await using bus = await open(
      journalSaga({
        after: (text, { send }) => jobAfter[text] && send(work, jobAfter[text], { orderingKey: 'account' }),
      }),
    )
    await bus.begin()
    expect([await bus.state(), await bus.codes()]).toEqual([['start', 'bad BAD', 'undo 4'], ['BAD']])
  })
})
