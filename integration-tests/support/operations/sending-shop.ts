/* A service with every kind of contract that an operator can send. The CLI loads the same code from a module. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createBus, defineWorkflow, partitionedStorage, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject, silentLogger } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { z } from 'zod'
import { litebus } from '../../../packages/cli/test/run-litebus.ts'
import { eventually } from '../services/eventually.ts'
import { testDatabase, type DatabaseKind } from '../storages/test-database.ts'

export const quote = defineJob({
  name: 'quote',
  version: 2,
  schema: z.object({ items: z.number(), note: z.string().optional() }),
  result: z.object({ cents: z.number() }),
})
export const checkout = defineJob<unknown, string>({ name: 'checkout', version: 1 })
export const notify = defineContract<unknown>({ name: 'notify', version: 1 })
export const opened = defineContract<{ cart: string }>({ name: 'opened', version: 1 })
export const encryption = {
  currentKey: 'k1',
  identityKey: 'k1',
  keys: { k1: Buffer.alloc(32, 7).toString('base64') },
}

const code = {
  service: 'shop',
  logger: silentLogger,
  handlers: [
    defineHandler({
      contract: quote,
      handle: ({ items }) => (items < 0 ? reject({ code: 'NEGATIVE' }) : { cents: items * 250 }),
    }),
    defineWorkflow({
      contract: checkout,
      onCancel: 'stop',
      handle: (_, { step }) => step('charge', () => 'paid'),
    }),
    ...['mail', 'sms'].map((group) => defineHandler({ contract: notify, group, handle: () => undefined })),
  ],
  sagas: [
    defineSaga({
      state: defineContract<string>({ name: 'cart', version: 1 }),
      steps: ({ start }) => [start(opened, { key: ({ cart }) => cart, handle: () => 'open' })],
    }),
  ],
}

/** Starts the service. With partitions, a tenant belongs to the one before its colon. */
export async function openSendingShop(
  kind: DatabaseKind,
  more: Partial<BusOptions<unknown>> = {},
  { isPartitioned = false } = {},
) {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase(kind, 'litebus_shop'))
  const us = isPartitioned ? scope.use(await testDatabase(kind, 'litebus_shop')) : undefined
  const open = () =>
    us === undefined
      ? database.open({ logger: silentLogger })
      : partitionedStorage({
          partitions: { eu: database.open({ logger: silentLogger }), us: us.open({ logger: silentLogger }) },
          home: 'eu',
          partitionOf: (tenant) => tenant.split(':')[0],
          duringOutage: 'pause',
        })
  const create = () => scope.use(createBus<unknown>({ ...code, storage: open(), ...more }))
  const bus = create()
  await bus.start()
  const directory = scope.adopt(await mkdtemp(join(tmpdir(), 'litebus-')), (path) =>
    rm(path, { recursive: true }),
  )
  let files = 0
  const file = async (content: string | Uint8Array, extension = 'json') => {
    const path = join(directory, `${String((files += 1))}.${extension}`)
    await writeFile(path, content)
    return path
  }
  /** Writes a module that evaluates `exported` as it is loaded. Its exports are the members of the result. */
  const moduleOf = (name: string, exported: () => unknown) => {
    const key = `${directory} ${String(files)}`
    Reflect.set(globalThis, key, exported)
    scope.defer(() => void Reflect.deleteProperty(globalThis, key))
    return file(`export const ${name} = await globalThis[${JSON.stringify(key)}]()`, 'mjs')
  }
  const operator = await database.createLogin('write')
  const send = async (...args: string[]) =>
    litebus(
      [
        ...['send', ...args, '--service', 'shop', '--reason', 'a lost request', '--confirm', '1'],
        ...(us === undefined
          ? ['--database', operator.url]
          : ['--storage', await moduleOf('storage', open), '--application', 'app']),
      ],
      { env: { USER: 'on-call' } },
    )
  await eventually(
    async () => {
      const { err, code: exitCode } = await send('notify', 'null', '--dry-run')
      if (exitCode !== 0 && !/since the service encrypts|need no code/u.test(err)) throw new Error(err)
    },
    { expectation: 'the report of the instance' },
  )
  return {
    bus,
    database,
    operator,
    stores: { eu: database.openTables(), us: us?.openTables() },
    send,
    file,
    moduleOf,
    /** The module of the application, which starts its bus. */
    busModule: () =>
      moduleOf('bus', async () => {
        const own = create()
        await own.start()
        return own
      }),
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}
