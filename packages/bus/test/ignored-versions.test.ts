import { expect, it } from '@jest/globals'
import { defineHandler, type MessageContract } from '@litebus/core'
import { createBus } from '../src/index.ts'
import { contractNamed, fixture, headersOf } from './fixture.ts'

const v1 = contractNamed('placed')
const v2 = { ...v1, version: 2 }

function open() {
  const f = fixture()
  return Object.assign(f, {
    handlersOf: (contract: MessageContract<{ n: number }>, group = 'default') => [
      defineHandler({ contract, group, handle: ({ n }) => void f.handled.push(`${group} ${String(n)}`) }),
    ],
    async deliverVersions(...versions: string[]) {
      for (const version of versions)
        await f.deliver(`{"n":${version}}`, { headers: headersOf('placed', version) })
      await f.clock.advance(10_000)
      return (await f.storage.inbox.query({})).records.map(({ state }) => state)
    },
  })
}

it.each([true, false])('ignores a newer version, with storeEverything %s', async (storeEverything) => {
  await using f = open()
  await f.start(['placed'], {
    ignoreVersions: [v2],
    ingress: { storeEverything, onDiscard: { deadLetter: 'dead' } },
  })
  f.logged.length = 0
  expect(await f.deliverVersions('2', '1')).toEqual(['succeeded', 'succeeded'])
  expect([f.handled, f.logged]).toEqual([['placed 1'], []])
  expect(f.counted).toContain('litebus.messages.ignored')
})

it('ignores an older version, and keeps one that is not listed', async () => {
  await using f = open()
  await f.start(['placed'], { handlers: f.handlersOf(v2), ignoreVersions: [v1] })
  expect((await f.deliverVersions('1', '2', '3')).sort()).toEqual(['awaiting', 'succeeded', 'succeeded'])
  expect(f.handled).toEqual(['default 2'])
})

it('leaves an ignored version to an instance that handles it', async () => {
  await using f = open()
  await f.start(['placed'], { ignoreVersions: [v2] })
  await f.start(['placed'], { handlers: f.handlersOf(v2), worker: { rateLimit: { max: 1, perMs: 8000 } } })
  await f.deliverVersions('2', '2', '2')
  expect(f.handled).toHaveLength(3)
})

it('does not hold an ordering key for an ignored version', async () => {
  await using f = open()
  await f.start(['placed'], { ignoreVersions: [v2] })
  await f.clock.advance(11_000)
  await using sender = createBus({ storage: f.storage.another(), clock: f.clock, sends: [v1, v2] })
  for (const n of [1, 2, 3])
    for (const contract of [v2, v1]) await sender.send(contract, { n }, { orderingKey: 'k' })
  await f.clock.advance(1000)
  expect(f.handled).toEqual(['placed 1', 'placed 2', 'placed 3'])
})

it('ends no subscription of another group', async () => {
  await using f = open()
  const mail = f.handlersOf(v1, 'mail')
  await f.stop(await f.start(['placed'], { handlers: [...mail, ...f.handlersOf(v1)] }))
  await f.start(['placed'], { handlers: mail, ignoreVersions: [v2] })
  expect((await f.deliverVersions('1')).sort()).toEqual(['awaiting', 'succeeded'])
})

it('still handles a listed version that has an upcaster, and warns', async () => {
  await using f = open()
  await f.start(['placed'], {
    handlers: f.handlersOf({ ...v2, upcast: { 1: (old) => old } }),
    ignoreVersions: [v1],
  })
  await f.deliverVersions('1')
  expect([f.handled, f.logged]).toEqual([['default 1'], [expect.stringContaining('still handled')]])
})

it('warns a publisher of two versions', async () => {
  await using f = open()
  await f.start([], { service: 'orders', publishes: [v1, v2].map((one) => ({ ...one, stream: 'orders' })) })
  expect(f.logged).toContainEqual(expect.stringContaining('several versions'))
})

it('drops nothing in a process that shares the option, but not the handler', async () => {
  await using f = open()
  await f.stop(await f.start(['placed'], { ignoreVersions: [v2] }))
  await f.start(['shipped'], { ignoreVersions: [v2] })
  expect(await f.deliverVersions('1', '2')).toEqual(['awaiting', 'awaiting'])
})

it('applies the option of a group only to that group', async () => {
  await using f = open()
  const handlers = [...f.handlersOf(v1), ...f.handlersOf(v1, 'mail')]
  await f.start(['placed'], { handlers, groups: { mail: { ignoreVersions: [v2] } } })
  expect((await f.deliverVersions('2')).sort()).toEqual(['awaiting', 'succeeded'])
})

it.each([['placed'], [{ name: 'placed' }], [null]])('refuses the entry %j', async (entry) => {
  await using f = open()
  await expect(f.start(['placed'], { ignoreVersions: [entry as never] })).rejects.toThrow('{ name, version }')
})

it('keeps a version that only ignore lists, and warns', async () => {
  await using f = open()
  await f.start(['placed'], { ignore: [v2] })
  expect(f.logged).toEqual([expect.stringContaining('ignoreVersions')])
  expect(await f.deliverVersions('2')).toEqual(['awaiting'])
})

it('lets ignore remove a handler while another group handles a newer version', async () => {
  await using f = open()
  await f.stop(await f.start(['placed']))
  await f.start(['placed'], { handlers: f.handlersOf(v2, 'mail'), ignore: [v1] })
  expect(await f.deliverVersions('2')).toEqual(['succeeded'])
})
