import { Writable } from 'node:stream'
import { afterEach, describe, expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler, silentLogger, type Logger } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { memoryStorage } from '@litebus/storage-memory'
import { pino } from 'pino'

const orderPlaced = defineContract<object>({ name: 'order-placed', version: 1 })

/** Makes a message a dead letter. */
async function failOnce(logger?: Logger): Promise<void> {
  const { inbox: store } = memoryStorage()
  const inbox = createInbox({ store, contracts: [orderPlaced] })
  const handler = defineHandler({
    contract: orderPlaced,
    handle: () => {
      throw new Error('card 4111')
    },
  })
  const worker = createInboxProcessor({
    store,
    handlers: [handler],
    maxAttempts: 1,
    ...(logger === undefined ? {} : { logger }),
  })
  await inbox.accept(orderPlaced, {})
  await worker.processPending()
  await worker.stop()
}

afterEach(() => {
  jest.restoreAllMocks()
})

describe('a dead letter', () => {
  it('is logged to the console by default, in one line and without the text of its error', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined)
    await failOnce()
    const lines = warn.mock.calls.map((parts) => parts.join(' '))
    expect(lines).toEqual([
      expect.stringMatching(/^LiteBus: messages became dead letters \{.*"code":"ERROR".*\}$/),
    ])
    expect(lines.join('')).not.toContain('4111')
    warn.mockClear()
    await failOnce(silentLogger)
    expect(warn).not.toHaveBeenCalled()
  })

  it('is logged to a plain pino logger, with every field', async () => {
    const lines: Record<string, unknown>[] = []
    const stream = new Writable({
      write(chunk: Buffer, _, done) {
        lines.push(JSON.parse(chunk.toString()) as Record<string, unknown>)
        done()
      },
    })
    await failOnce(pino(stream))
    expect(lines).toMatchObject([{ msg: 'messages became dead letters', place: 'inbox', code: 'ERROR' }])
  })
})
