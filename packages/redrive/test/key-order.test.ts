import { expect, it } from '@jest/globals'
import { wireHeaders, type Transport } from '@litebus/core'
import { hopHeaders } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

const pace = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }

/**
 * Parks one dead letter per word `key:code:second of its first failure:earlier redrive`, of which the last two parts
 * are optional. `sent` has the indexes of those published.
 */
async function arrange(words: readonly string[], refused = -1) {
  const { audit, park, redrive, transport } = bench()
  const ids: string[] = []
  for (const word of words) {
    const [key = '', code = '', second = '0', redriveId] = word.split(':')
    const headers = {
      [wireHeaders.orderingKey]: key,
      [hopHeaders.failureCode]: code,
      [hopHeaders.firstFailureAt]: `2026-01-02T03:04:0${second}.000Z`,
      ...(redriveId !== undefined && { [hopHeaders.redriveId]: redriveId }),
    }
    ids.push(...(await park(1, headers)))
  }
  const sent: number[] = []
  const publish: Transport['publisher']['publish'] = (messages) => {
    const indexes = messages.map(({ messageId }) => ids.indexOf(messageId))
    if (indexes.includes(refused)) return Promise.resolve([])
    sent.push(...indexes)
    return transport.publisher.publish(messages)
  }
  const watched = { ...transport, publisher: { ...transport.publisher, publish } }
  const places = [brokerPlace({ transport: watched, source, principal: 'operator', quietMs: 20 })]
  return { tool: redrive({ places }), sent, ids, audit }
}

it.each([
  'a:X a:Y a:Y',
  'a:X b:Y a:Y b:X a:X b:Y',
  'a:KEY_PARKED a:X a:X',
  'a:X b:Z c:Y a:Y a:Y c:X b:Y a:Z b:X '.repeat(6).trim(),
])('keeps the order of each key across causes (%#)', async (text) => {
  const words = text.split(' ')
  const { tool, sent } = await arrange(words)
  await tool.execute(await tool.plan(), pace)
  for (const key of 'abc') {
    const ofKey = (index: number): boolean => words[index]?.[0] === key
    expect(sent.filter(ofKey)).toEqual([...words.keys()].filter(ofKey))
  }
})

it.each([
  ['a:Y:2 a:Y:3 a:X:1:r', [2, 0, 1]],
  ['a:X:1 a:X:3 a:X:2:r', [0, 2, 1]],
  ['a:X:3 a:X:2:r a:X:1:s', [2, 1, 0]],
  ['a:X:1 a:X:1:r a:X:1:r', [1, 2, 0]],
  ['a:X:5 a:X:4 a:X:1:r', [2, 0, 1]],
  ['a:X:1:r a:X:unknown:r', [0, 1]],
  ['a:X:unknown a:X:unknown:r', [1, 0]],
  ['a:X:unknown a:X:1 a:X:2:r', [0, 1, 2]],
  ['b:X:2 a:X:1:r', [0, 1]],
])('returns a message that failed again to its position in its key: %s', async (text, order) => {
  const { tool, sent } = await arrange(text.split(' '))
  await tool.execute(await tool.plan(), pace)
  expect(sent).toEqual(order)
})

it('warns if a resumed redrive would overtake the message that failed again in it', async () => {
  const { tool } = await arrange(['a:X:2', 'a:X:1:r'])
  expect((await tool.plan({ redriveId: 'r' })).notes.join()).toContain('would overtake')
})

it('leaves the rest of a key behind a dead letter that stays, and moves other keys', async () => {
  const { tool, sent } = await arrange(['a:X', 'b:X', 'a:Y', 'a:Y', 'b:Y', 'c:Y'], 0)
  const { groups } = await tool.execute(await tool.plan(), pace)
  expect(sent).toEqual([5])
  expect(groups.find(({ chosen }) => chosen === 4)).toMatchObject({ moved: 1, kept: { KEY_BLOCKED: 3 } })
})

it('warns if a filter leaves out an earlier dead letter of a key', async () => {
  const { tool, ids } = await arrange(['a:X', 'a:Y', 'b:Y'])
  expect((await tool.plan({ messageIds: ids.slice(1) })).notes.join()).toContain(
    '1 dead letter would overtake',
  )
  expect((await tool.plan({ messageIds: ids.slice(0, 1) })).notes.join()).not.toContain('overtake')
})

it.each([
  ['a:X:unknown:r a:X:unknown:r a:X:unknown:s', [1, 1, 2], [2, 0, 1]],
  ['a:X:1:r a:X:1:r a:X:1:s', [1, 1, 2], [2, 0, 1]],
  ['a:X:unknown:r a:X:unknown:s', [1, 1], [0, 1]],
  ['a:X:1:r a:X:2:s', [1, 2], [0, 1]],
])('breaks a tie of first failures by the number of redrives: %s', async (text, redrives, order) => {
  const { tool, sent, ids, audit } = await arrange(text.split(' '))
  const record = { at: new Date(), approver: 'a', reason: 'r', place: source, groupId: 'g', letterId: 'l' }
  await audit.append(
    ids.flatMap((messageId, index) =>
      ['r', 's']
        .slice(0, redrives[index])
        .map((redriveId) => ({ ...record, messageId, redriveId, step: 'settled' as const })),
    ),
  )
  await tool.execute(await tool.plan(), pace)
  expect(sent).toEqual(order)
})

it('applies maxCount after it has restored the order', async () => {
  const { tool, sent } = await arrange(['a:X:2', 'a:Y:3', 'a:Y:1:r'])
  const plan = await tool.plan({ maxCount: 2 })
  expect(plan).toMatchObject({ count: 2, omittedCount: 1, cutOff: [] })
  await tool.execute(plan, pace)
  expect(sent).toEqual([2, 0])
})

it.each([{ limit: 3 }, { maxCount: 3 }])(
  'keeps key order if a partial plan (%j) meets the queue in another order',
  async (request) => {
    const planned = await arrange(['b:Y', 'c:Y', 'd:Y', 'a:X', 'a:Y'])
    const { tool, sent } = await arrange(['a:X', 'a:Y', 'b:Y', 'c:Y', 'd:Y'])
    await tool.execute(await planned.tool.plan(request), pace)
    expect(sent).toEqual('limit' in request ? [2] : [2, 3])
  },
)

it.each([
  ['a:X:unknown a:X:unknown:r', true],
  ['a:X:unknown:r a:X:unknown', false],
  ['a:X:2 a:X:1:r', false],
])('warns if it changes the order of a key without failure times: %s', async (text, warns) => {
  const { tool } = await arrange(text.split(' '))
  expect((await tool.plan()).notes.join().includes('original order is unknown')).toBe(warns)
})

it('warns if a message that failed again may lie beyond the limit, whatever its cause', async () => {
  const { tool } = await arrange(['a:X', 'a:Y', 'a:X'])
  const warns = async (limit: number) => (await tool.plan({ limit })).notes.join().includes('may be unread')
  await tool.execute(await tool.plan({ limit: 1 }), pace)
  expect([await warns(1), await warns(2)]).toEqual([true, false])
})
