/* A handler of a plain contract passes on the answer of an SDK, whose type is `any`. */
import { describe, expect, it } from '@jest/globals'
import type { BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  reject,
  silentLogger as logger,
} from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const contract = defineContract<string>({ name: 'mail', version: 1 })
const mails = ['ordered', 'paid', 'shipped']

type Send = (...mails: string[]) => Promise<never>
type Options = Pick<BusOptions<unknown>, 'handlers' | 'middleware'>

const plain = (send: Send) => defineHandler({ contract, handle: (mail) => send(mail) })
const batch = (send: Send) =>
  defineBatchHandler({ contract, handle: (items) => send(...items.map(({ message }) => message)) })
const measured = async (_: unknown, next: () => Promise<unknown>) => (await next(), 12 as never)

describe.each(storageKinds)('on %s', (kind) => {
  async function run(optionsOf: (send: Send) => Options, answer: unknown) {
    const sent: string[] = []
    const send: Send = (...some) => (sent.push(...some), Promise.resolve(answer as never))
    await using data = await testStorage(kind)
    await using bus = await createTestBus({ ...data.forTestBus(), logger, ...optionsOf(send) })
    for (const mail of mails) await bus.send(contract, mail, { orderingKey: 'ann' })
    await bus.advance(3_600_000)
    return { sent, letters: await bus.deadLetters() }
  }

  it.each<[string, (send: Send) => Options]>([
    ['a handler', (send) => ({ handlers: [plain(send)] })],
    ['a batch handler', (send) => ({ handlers: [batch(send)] })],
    ['a handler within middleware', (send) => ({ handlers: [plain(send)], middleware: [measured] })],
    [
      'a handler that shares its commit',
      (send) => ({
        handlers: [defineTransactionalHandler({ contract, maxPerCommit: 10, handle: (mail) => send(mail) })],
      }),
    ],
  ])('%s that returns a value has succeeded', async (_, optionsOf) => {
    expect(await run(optionsOf, { id: 7 })).toEqual({ sent: mails, letters: [] })
  })

  it("the value of middleware does not hide its handler's result", async () => {
    const options = (send: Send) => ({ handlers: [plain(send)], middleware: [measured] })
    expect((await run(options, reject({ code: 'BAD' }))).letters).toMatchObject([{ code: 'BAD' }])
  })

  it.each([
    ['an error', new Error('declined'), 'throw it instead'],
    ['a list of results', [reject({ code: 'BAD' })], 'return one of them'],
  ])('%s is not taken for a success', async (_, answer, advice) => {
    expect((await run((send) => ({ handlers: [batch(send)] }), answer)).letters).toMatchObject([
      { code: 'HANDLER_RESULT_INVALID', error: expect.stringContaining(advice) },
    ])
  })
})
