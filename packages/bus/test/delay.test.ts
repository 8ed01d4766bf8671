import { expect, it } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
import { sendBatch } from '../src/index.ts'
import { createTestBus } from '../src/testing.ts'

const hour = 3_600_000
const note = defineContract<string>({ name: 'note', version: 1 })

it('delays sends, events, follow-ups and batches, whose entries override it in any form', async () => {
  const start = Date.now()
  const hours: Record<string, number> = {}
  const handler = defineHandler({
    contract: note,
    async handle(name, { now, send }) {
      hours[name] = Math.round((now().getTime() - start) / hour)
      if (name === 'event') await send(note, 'followUp', { at: new Date(now().getTime() + hour) })
    },
  })
  await using bus = await createTestBus({ handlers: [handler] })
  await bus.send(note, 'send', { afterMs: hour })
  await bus.publish(note, 'event', { at: new Date(start + 2 * hour) })
  const entries = [{ message: 'common' }, { message: 'own', options: { at: new Date(start + 5 * hour) } }]
  await sendBatch(bus, note, entries, { afterMs: 4 * hour })
  await bus.advance(6 * hour)
  expect(hours).toEqual({ send: 1, event: 2, followUp: 3, common: 4, own: 5 })
})

it.each<[object, string]>([
  [{ afterMs: 1, at: new Date(0) }, 'found afterMs and at'],
  [{ afterMs: 1, visibility: { afterMs: 1 } }, 'found afterMs and visibility'],
  [{ afterMs: '5' }, 'found string'],
  [{ at: undefined }, 'found undefined'],
  [{ afterMs: -1 }, 'expected afterMs (visibility.afterMs) from 0'],
  [{ at: 'tomorrow' }, 'expected at (visibility.at) to be a valid Date'],
  [{ at: new Date(Number.NaN) }, 'expected at (visibility.at) to be a valid Date'],
])('refuses %j', async (options, text) => {
  await using bus = await createTestBus({ sends: [note] })
  await expect(bus.send(note, '', options)).rejects.toThrow(text)
  await expect(sendBatch(bus, note, [{ message: '' }, { message: '', options }])).rejects.toThrow(text)
  expect(await bus.sent(note)).toEqual([])
})
