/*
 * The adapters wrap methods of their libraries, so a new method can open a gap. These tests make that visible when a library
 * is updated. If one names a method, read its source, and add it to `fixtures/handle-methods.json`: as `tracked` if it
 * begins or ends a transaction or savepoint, or returns another handle, and otherwise as `harmless`. For a tracked method,
 * also add a case to `handle-ways.ts`.
 */
import { randomUUID } from 'node:crypto'
import { EventEmitter } from 'node:events'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import type { BusStorage } from '@litebus/bus'
import { createTestBus, type TestMessageBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { readPage } from '../readmes/pages.ts'
import { waysOf } from './handle-ways.ts'

/** A library that is connected to a database of its own. */
export interface Connected {
  readonly storage: BusStorage<unknown>
  readonly plain: unknown
  readonly transaction: (work: (transaction: unknown) => Promise<void>) => Promise<unknown>
  /** The row of an order. */
  readonly rowOf: (name: string) => Record<string, string>
}

type Send = (transaction: unknown) => Promise<unknown>

const classified = JSON.parse(readPage('integration-tests/fixtures/handle-methods.json')) as Record<
  string,
  { readonly tracked: string; readonly harmless: string }
>

/** Without private methods, and without those that every object, function or event emitter has. */
function methodsOf(handle: unknown): string[] {
  const names = new Set<string>()
  for (let owner = handle; owner !== null; owner = Object.getPrototypeOf(owner))
    for (const [name, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(owner)))
      if (!('get' in descriptor) && typeof Reflect.get(handle as object, name) === 'function') names.add(name)
  const isGeneral = (name: string) => name in Function.prototype || name in EventEmitter.prototype
  return [...names].filter((name) => !name.startsWith('_') && !isGeneral(name))
}

const order = defineContract<string>({ name: 'order', version: 1 })
const charge = defineContract<string>({ name: 'charge', version: 1 })

/** Registers the tests of one library in the surrounding block. */
export function testHandles(
  name: string,
  connect: (scope: AsyncDisposableStack) => Promise<Connected>,
): void {
  const scope = new AsyncDisposableStack()
  const charged: string[] = []
  const scripts = new Map<string, (send: Send, attempt: number) => Promise<void>>()
  let library: Connected
  let bus: TestMessageBus<unknown>
  beforeAll(async () => {
    library = await connect(scope)
    const handlers = [
      defineHandler({ contract: charge, handle: (id) => void charged.push(id) }),
      defineHandler({
        contract: order,
        handle: (id, { send, attempt }) =>
          scripts.get(id)?.((transaction) => send(charge, id, { transaction }), attempt),
      }),
    ]
    bus = scope.use(await createTestBus({ storage: library.storage, logger: silentLogger, handlers }))
  })
  afterAll(() => scope.disposeAsync())

  /** Counts the charges of a handler that repeats its send after `rollBack`, then fails, and succeeds in its retry. */
  async function chargesAfter(rollBack: (send: Send) => Promise<unknown>): Promise<number> {
    const id = randomUUID()
    const events: string[] = []
    scripts.set(id, async (send, attempt) => {
      if (attempt === 1) await rollBack((transaction) => send(transaction).then(() => events.push('undone')))
      await library.transaction(async (transaction) => {
        await send(transaction)
      })
      events.push('sent')
      if (attempt === 1) throw new Error('the mail server is down')
    })
    await bus.send(order, id)
    await bus.advance(60_000)
    await bus.runUntilIdle()
    expect(events).toEqual(['undone', 'sent', 'sent'])
    return charged.filter((one) => one === id).length
  }

  it('has only methods that are known as tracked or harmless', async () => {
    const [, known] = Object.entries(classified).find(([key]) => name.includes(key)) ?? []
    const methods: string[] = []
    await library.transaction((transaction) => Promise.resolve(void methods.push(...methodsOf(transaction))))
    expect(methods).not.toEqual([])
    const words = `${known?.tracked ?? ''} ${known?.harmless ?? ''}`.split(' ')
    expect(methods.filter((method) => !words.includes(method))).toEqual([])
  })

  const { helpers = {}, derivations = {}, rollbacks = {} } = waysOf[name] ?? {}
  for (const [way, help] of Object.entries(helpers))
    it(`sends after ${way}, whether or not its row exists`, async () => {
      const id = randomUUID()
      for (let round = 0; round < 2; round++)
        await library.transaction(async (transaction) => {
          await help(transaction as never, library.rowOf(id), library.plain as never)
          await bus.send(charge, id, { transaction })
        })
      await bus.runUntilIdle()
      expect(charged.filter((one) => one === id)).toHaveLength(2)
    })

  for (const [way, derive] of Object.entries(derivations))
    it(`charges once if a transaction is repeated after a send through the result of ${way}`, async () => {
      const deadlock = new Error('deadlock')
      const failing = (send: Send) =>
        library.transaction(async (transaction) => {
          await send(await derive(transaction as never))
          throw deadlock
        })
      expect(await chargesAfter((send) => expect(failing(send)).rejects.toBe(deadlock))).toBe(1)
    })

  for (const [way, rollBack] of Object.entries(rollbacks))
    it(`charges once if a send is repeated after ${way}`, async () => {
      const committing = (send: Send) =>
        library.transaction(async (transaction) => {
          await rollBack(transaction as never, send, library.plain as never)
        })
      expect(await chargesAfter(committing)).toBe(1)
    })
}
