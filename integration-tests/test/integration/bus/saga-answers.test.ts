import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger, systemClock } from '@litebus/core'
import { defineSaga, type LateContext } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const command = (name: string, receiver = 'shop') => defineContract<string>({ name, version: 1, receiver })
const [due, expired, answered, tick] = [
  command('due'),
  command('expired'),
  command('answered'),
  command('tick'),
]
const job = defineJob<string>({ name: 'job', version: 1 })
const questions = { remote: command('ask', 'billing'), local: command('ask'), job }
const key = () => 'c7'

describe.each(storageKinds)('answers for a recurring key, in %s', (kind) => {
  /** Each month asks once. */
  async function arrange(
    way: keyof typeof questions,
    { hasLate = true, isChained = false, isCurrent = false, clock = systemClock } = {},
  ) {
    const scope = new AsyncDisposableStack()
    const broker = memoryBroker()
    const stores = {
      shop: scope.use(await testStorage(kind, 'shop')),
      billing: scope.use(await testStorage('memory', 'billing')),
    }
    const ledger: string[] = []
    const question = questions[way]
    const note = (text: unknown, month: string) => (ledger.push(`${month} got ${String(text)}`), month)
    const noteEnd = ({ message }: { message: unknown }, month: string) => note(message, month)
    const ask = async (text: string, { send }: LateContext) => (await send(question, text), text)
    const saga = defineSaga({
      state: defineContract<string>({ name: 'renewal', version: 1 }),
      steps: ({ start, on, onJob }) => [
        start(due, { key, restart: true, handle: ask }),
        on(tick, {
          key,
          instance: 'current',
          handle: (text, month, context) => ask(text, context).then(() => month),
        }),
        on(expired, { key, instance: 'current', handle: (_, month, { complete }) => (complete(), month) }),
        on(answered, {
          key,
          handle: note,
          instance: isCurrent ? 'current' : 'asking',
          ...(hasLate && { late: note }),
        }),
        onJob(job, { handle: noteEnd, ...(hasLate && { late: noteEnd }) }),
      ],
    })
    const answering = defineHandler({
      contract: question,
      async handle(text, { send }) {
        if (isChained && text === 'May') await send(due, 'June', { orderingKey: 'c7' })
        if (way !== 'job') await send(answered, text, { orderingKey: 'c7' })
      },
    })
    const open = (service: 'shop' | 'billing', options: object) =>
      createBus({
        service,
        storage: stores[service].open(),
        transport: memoryTransport({ broker }),
        logger: silentLogger,
        ...options,
      })
    const billing = scope.use(
      open('billing', { sends: [due, answered], handlers: way === 'remote' ? [answering] : [] }),
    )
    const handlers = [
      ...(way === 'remote' ? [] : [answering]),
      ...(way === 'job' ? [] : [defineHandler({ contract: job, handle: () => undefined })]),
    ]
    const shop = scope.use(
      open('shop', { sagas: [saga], sends: way === 'remote' ? [question] : [], handlers, clock }),
    )
    return {
      /** Queues `due` for a month, or else the contract of that name. All answers come behind these. */
      async run(...names: string[]) {
        for (const name of names) await shop.send({ expired, tick }[name] ?? due, name)
        for (const bus of [billing, shop, billing, shop, billing, shop]) await bus.drain()
        const { records } = await shop.storage.inbox.query({ states: ['parked'] })
        return [...ledger.sort(), ...records.map(({ failures }) => failures.at(-1)?.code)]
      },
      [Symbol.asyncDispose]: () => scope.disposeAsync(),
    }
  }

  it.each(['remote', 'local', 'job'] as const)(
    'return to the instance that asked, or to none: %s',
    async (way) => {
      await using f = await arrange(way)
      const found = await f.run('April', 'expired', 'May', 'expired', 'June')
      expect(found).toEqual(['June got June', 'May got May', 'SAGA_ENDED'])
    },
  )

  it.each([
    ['current', true, 'June got May'],
    ['asking', true, 'May got May'],
    ['current', false, 'June got May'],
    ['asking', false, 'SAGA_ENDED'],
  ] as const)('follow the choice %s of their step, with late: %s', async (choice, hasLate, expected) => {
    await using f = await arrange('remote', { isCurrent: choice === 'current', hasLate })
    expect(await f.run('May', 'expired', 'June')).toEqual(['June got June', expected])
  })

  it.each([
    ['the system clock', () => systemClock],
    ['both instances in one millisecond', (now = Date.now()) => ({ ...systemClock, now: () => now })],
  ])('find an instance that has asked more often than it records: %s', async (_, createClock) => {
    await using f = await arrange('remote', { clock: createClock() })
    const found = await f.run('May', 'expired', 'June', ...Array.from({ length: 55 }, () => 'tick'))
    expect([...new Set(found)]).toEqual(['June got June', 'June got tick', 'May got May'])
  })

  it.each(['remote', 'local'] as const)(
    'can start the next instance, which gets what comes with its start: %s',
    async (way) => {
      await using f = await arrange(way, { isChained: true })
      const found = await f.run('May', 'expired')
      expect(found).toEqual(['June got June', 'June got May'])
    },
  )
})
