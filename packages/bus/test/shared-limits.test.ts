import { expect, it } from '@jest/globals'
import { defineBatchHandler, defineContract, defineHandler, postpone, reject } from '@litebus/core'
import { fixture } from './fixture.ts'

const contractOf = (name: string) => defineContract<string>({ name, version: 1 })
const tenBytes = '12345678'

it('handler groups share maxHeldBytes, and hung ones starve no other', async () => {
  await using world = fixture()
  const groups = ['default', 'a', 'b', 'c', 'own'].map((name) => ({
    contract: contractOf(name),
    started: 0,
    ...Promise.withResolvers<undefined>(),
  }))
  const bus = await world.start([], {
    source: 'billing',
    worker: { maxHeldBytes: 400, concurrency: 100 },
    groups: { own: { maxHeldBytes: 300 } },
    handlers: groups.map((group) =>
      defineHandler({
        contract: group.contract,
        group: group.contract.name,
        handle() {
          group.started += 1
          return group.promise
        },
      }),
    ),
  })
  for (const { contract } of groups) {
    for (let n = 0; n < 50; n++) await bus.send(contract, tenBytes)
    await world.clock.advance(5000)
  }
  const startedAfter = async (...ending: number[]) => {
    for (const index of ending) groups[index]?.resolve(undefined)
    await world.clock.advance(5000)
    return groups.map(({ started }) => started)
  }
  expect(await startedAfter()).toEqual([25, 5, 5, 5, 30])
  expect(await startedAfter(1, 2)).toEqual([25, 50, 50, 5, 30])
  expect(await startedAfter(0)).toEqual([50, 50, 50, 25, 30])
  expect(await startedAfter(3, 4)).toEqual([50, 50, 50, 50, 50])
})

it.each([postpone({ afterMs: 3_600_000 }), reject({ code: 'BAD' })])(
  'the messages of a batch that returns %j run again within the rate limit',
  async (result) => {
    await using world = fixture()
    const contract = contractOf('job')
    const calls: number[] = []
    const handler = defineBatchHandler({
      contract,
      handle(items) {
        calls.push(items.length)
        return items.some(({ message }) => message === 'a') ? result : undefined
      },
    })
    const worker = { rateLimit: { max: 4, perMs: 60_000, burst: 4 } }
    const bus = await world.start([], { source: 'billing', handlers: [handler], worker })
    await bus.transaction(() => Promise.all(['a', 'b', 'c', 'd'].map((text) => bus.send(contract, text))))
    await world.clock.advance(20_000)
    expect(calls).toEqual([4, 1])
    await world.clock.advance(60_000)
    expect(calls).toEqual([4, 1, 1, 1, 1])
  },
)
