import { randomUUID } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createBus, partitionedStorage, type BusOptions, type BusStorage } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { postgresStorage } from '@litebus/storage-postgres'
import { readPage, root } from '../readmes/pages.ts'
import { postgres } from '../services/index.ts'
import { runLine } from './runbook.ts'

export const manual = 'docs/operations/partitions.md'
export const task = defineContract<string>({ name: 'task', version: 1 })
export const opened = defineContract<string>({ name: 'opened', version: 1 })
export const closed = defineContract<string>({ name: 'closed', version: 1 })
export const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
export const shipped = defineContract<string>({ name: 'shipped', version: 1, stream: 'shop' })

export const storeAt = (connection: string): BusStorage<unknown> =>
  postgresStorage({ connection, logger: silentLogger })

/** A tenant belongs to the partition before its colon. */
export function partitionsAt(
  urls: Readonly<Record<string, string>>,
  more: { duringOutage?: 'keepInHome' } = {},
): BusStorage<unknown> {
  const partitions = Object.fromEntries(Object.entries(urls).map(([name, url]) => [name, storeAt(url)]))
  return partitionedStorage({
    partitions,
    home: 'eu',
    partitionOf: (tenantId) => tenantId.split(':')[0],
    ...more,
  })
}

/** The service of the manual, with the database of `eu` migrated, and that of `us` empty. */
export async function openShop() {
  const scope = new AsyncDisposableStack()
  const server = await postgres()
  const createDatabase = async (): Promise<string> => scope.use(await server.createDatabase()).url
  const urls = {
    eu: scope.use(await server.migratedDatabase('litebus_shop')).url,
    us: await createDatabase(),
  }
  const cwd = scope.adopt(await mkdtemp(join(tmpdir(), 'litebus-')), (path) => rm(path, { recursive: true }))
  const handled: string[] = []
  const failing = new Set(['bad'])
  const handlers = [task, placed].map((contract) =>
    defineHandler({
      contract,
      handle: (text, { tenantId = '-' }) =>
        failing.has(text) ? reject({ code: 'BAD' }) : void handled.push(`${tenantId} ${text}`),
    }),
  )
  const saga = defineSaga({
    state: defineContract<string>({ name: 'cart', version: 1 }),
    steps: ({ start, on }) => [
      start(opened, { key: () => 'cart', handle: (text) => text }),
      on(closed, {
        key: () => 'cart',
        handle(_, state, instance) {
          handled.push(`${state} closed`)
          instance.complete()
          return state
        },
      }),
    ],
  })
  return {
    scope,
    urls,
    handled,
    failing,
    createDatabase,
    async start(options: Partial<BusOptions<unknown>> = {}) {
      const bus = scope.use(
        createBus<unknown>({
          service: 'shop',
          storage: partitionsAt(urls),
          handlers: options.transport ? handlers : handlers.slice(0, 1),
          sagas: [saga],
          logger: silentLogger,
          ...options,
        }),
      )
      await bus.start()
      return bus
    },
    /** Runs a command with the module of the manual. Each gets a new file, since a process evaluates a module once. */
    async run(line: string, variables: Readonly<Record<string, string>> = {}) {
      const path = join(cwd, `${randomUUID()}.mjs`)
      const env: Record<string, string> = {
        EU_DATABASE_URL: urls.eu,
        US_DATABASE_URL: urls.us,
        LITEBUS_STORAGE_MODULE: path,
        LITEBUS_SERVICE: 'shop',
        LITEBUS_APPLICATION_USERS: 'app',
        USER: 'on-call',
        ...variables,
      }
      const source = (/```js\n(.*?)```/su.exec(readPage(manual))?.[1] ?? '')
        .replaceAll(/process\.env\.(\w+)/gu, (_, name: string) => JSON.stringify(env[name]))
        .replaceAll(/'@litebus\/(.*)'/gu, (_, name: string) =>
          JSON.stringify(join(root, 'packages', name, 'src/index.ts')),
        )
      await writeFile(path, source)
      return runLine(line, { env, cwd })
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}
