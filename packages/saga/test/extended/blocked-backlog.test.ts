import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, reject } from '@litebus/core'
import { opened } from '../../../../integration-tests/support/sagas/journal-saga.ts'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { defineSaga } from '../../src/index.ts'
import { openSaga } from '../integration/open-saga.ts'

const command = defineContract<string>({ name: 'command', version: 1 })

it.each(storageKinds)('a successor passes a long backlog behind a dead letter in %s', async (kind) => {
  const ran: string[] = []
  const handler = defineHandler({
    contract: command,
    handle: (month) => (month === 'May' ? reject({ code: 'BAD' }) : void ran.push(month)),
  })
  const saga = defineSaga({
    state: defineContract<string[]>({ name: 'journal', version: 1 }),
    steps: ({ start }) => [
      start(opened, {
        key: ({ id }) => id,
        restart: true,
        async handle({ text: message }, { send, sendBatch, complete }) {
          await send(command, message)
          const entries = Array.from({ length: 1000 }, () => ({ message }))
          if (message === 'May') for (let batch = 0; batch < 12; batch += 1) await sendBatch(command, entries)
          complete()
          return []
        },
      }),
    ],
  })
  await using bus = await openSaga(kind, saga, { handlers: [handler] })
  for (const text of ['May', 'June']) await bus.begin({ text })
  // Each lease parks a part of the backlog.
  for (let round = 0; round < 50 && ran.length === 0; round += 1) await bus.advance(1000)
  expect(ran).toEqual(['June'])
})
