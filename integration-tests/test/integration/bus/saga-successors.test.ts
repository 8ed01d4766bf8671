import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const failed = defineContract<string>({ name: 'failed', version: 1 })
const remind = defineContract<string>({ name: 'remind', version: 1, receiver: 'mail' })
const print = defineContract<string>({ name: 'print', version: 1 })

describe.each(storageKinds)("a saga's dead letter outside its inbox, in %s", (kind) => {
  it.each([
    ['in the outbox blocks only its instance', 'outbox', 'c7', ['June 1', 'June 2']],
    ['in the receiver blocks only its instance', 'remind', 'c7', ['June 1', 'June 2']],
    ['in a follow-up blocks only its instance', 'print', 'c7', ['June 1', 'June 2']],
    ['blocks any other ordering key for all', 'print', 'printer', []],
  ])('%s', async (_, failsIn, orderingKey, expected) => {
    await using scope = new AsyncDisposableStack()
    const broker = memoryBroker()
    const partsOf = async (service: string) => ({
      service,
      storage: scope.use(await testStorage(kind, service)).open(),
      transport: memoryTransport({ broker }),
      logger: silentLogger,
    })
    const printed: string[] = []
    const handlers = [
      defineHandler({
        contract: remind,
        async handle(text, { send }) {
          if (failsIn === 'remind' && text === 'May 1') return reject({ code: 'BAD' })
          await send(print, text, { orderingKey })
          return undefined
        },
      }),
      defineHandler({
        contract: print,
        group: 'printing',
        handle: (text) => (text === 'May 1' ? reject({ code: 'BAD' }) : void printed.push(text)),
      }),
    ]
    const saga = defineSaga({
      state: defineContract<string>({ name: 'dunning', version: 1 }),
      steps: ({ start }) => [
        start(failed, {
          key: () => 'c7',
          restart: true,
          async handle(month, { send, complete }) {
            for (const part of ['1', '2']) await send(remind, `${month} ${part}`)
            complete()
            return month
          },
        }),
      ],
    })
    await using mail = createBus({ ...(await partsOf('mail')), handlers })
    await using billing = createBus({
      ...(await partsOf('billing')),
      relay: { maxAttempts: 1 },
      sagas: [saga],
      sends: [remind],
    })
    await mail.start()
    if (failsIn === 'outbox') broker.faults.failNextPublish({ status: 'ambiguous', stored: false })
    for (const month of ['May', 'June']) {
      await billing.send(failed, month)
      await billing.drain()
      await mail.drain()
    }
    expect(printed).toEqual(expected)
  })
})
