import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { memoryAudit } from '@litebus/redrive'
import { memoryStorage } from '@litebus/storage-memory'
import { eventually } from '../../../integration-tests/support/services/eventually.ts'
import { testStorage, type StorageKind } from '../../../integration-tests/support/storages/tested-storages.ts'
import { createConsole, type Access, type ConsoleOptions } from '../src/index.ts'

export const operator: Access = {
  actor: 'on-call',
  permissions: ['view', 'payloads', 'act'],
  dataPermissions: ['edit', 'purge'],
  mayRerun: true,
  maySignal: true,
}
export const sameOrigin = { 'sec-fetch-site': 'same-origin' }
export const address = 'http://app.test/ops'

/** A console, by default on an empty storage, with shorthands for its requests. */
export function openConsole(options: Partial<ConsoleOptions> = {}) {
  const handler = createConsole({
    storage: memoryStorage(),
    principal: 'operator',
    credentials: { application: ['billing'] },
    logger: silentLogger,
    authorize: () => operator,
    ...options,
  })
  const get = (query: string) => handler.fetch(new Request(address + query))
  const html = async (query: string) => (await get(query)).text()
  const text = async (query: string) => (await html(query)).replaceAll(/(?:<[^>]*>)+/gu, ' ')
  return {
    ...handler,
    get,
    html,
    text,
    post: (query: string, fields: Record<string, string>, headers: Record<string, string> = sameOrigin) =>
      handler.fetch(
        new Request(address + query, { method: 'POST', headers, body: new URLSearchParams(fields) }),
      ),
    /** The URL to which the form of a page posts. */
    action: async (query: string) => urlIn(await html(query), /action="([^"]+)"/u),
    /** The pages that links lead to, by URL. Of the many combinations of filters, it visits each pair. Throws if one fails. */
    crawl: async (start: string) => {
      const found = new Map([[start, '']])
      const pairs = new Set<string>()
      const hasNewPair = (href: string) => {
        const [known, parts] = [pairs.size, href.split('&')]
        for (const a of parts) for (const b of parts) pairs.add([parts[0], a, b].join('&'))
        return pairs.size > known
      }
      for (const url of found.keys()) {
        const response = await get(url)
        const page = await response.text()
        if (!response.ok || page.includes('could not be')) throw new Error(`${url}: ${page}`)
        found.set(url, page)
        for (const [, href = ''] of page.replaceAll('&amp;', '&').matchAll(/href="(\?page=[^"]*)"/gu))
          if (hasNewPair(href) && !found.has(href)) found.set(href, '')
      }
      return found
    },
    /** Waits until a page has a text, and returns all its text. */
    shows: (query: string, expectation: string) =>
      eventually(
        async () => {
          const found = await text(query)
          if (!found.includes(expectation)) throw new Error(found)
          return found
        },
        { expectation },
      ),
  }
}

export function urlIn(html: string, pattern: RegExp): string {
  const url = pattern.exec(html)?.[1]
  if (url === undefined) throw new Error(`expected ${String(pattern)}, found ${html}`)
  return url.replaceAll('&amp;', '&')
}

export const order = defineContract({ name: 'order', version: 1 })

/** A running bus whose handler rejects every message until `fix` is called. */
export async function startService(kind: StorageKind = 'memory') {
  const data = await testStorage(kind)
  // The console has a storage of its own, which stays open when the bus stops.
  const storage = { redriveAudit: memoryAudit(), ...data.open() }
  const handled: string[] = []
  let isFixed = false
  const handler = defineHandler({
    contract: order,
    handle: (_, { messageId }) => (isFixed ? void handled.push(messageId) : reject({ code: 'CLOSED' })),
  })
  const bus = createBus({ storage: data.open(), handlers: [handler], logger: silentLogger })
  await bus.start()
  const parked = async () => (await storage.inbox.statusCounts()).parked
  return {
    bus,
    storage,
    handled,
    parked,
    /** The options of a console that logs in as the application. A database knows its user, and memory is told. */
    asApplication: async () => ({
      storage,
      principal: 'billing',
      credentials: { application: [(await storage.operations.user?.()) ?? 'billing'] },
    }),
    fix: () => (isFixed = true),
    /** Adds dead letters, and returns their ids. */
    async park(count: number, options: Parameters<typeof bus.send>[2] = {}) {
      const expected = (await parked()) + count
      const receipts = await Promise.all(
        Array.from({ length: count }, () => bus.send(order, { card: 'secret' }, options)),
      )
      await openConsole({ storage }).shows('', `Dead letters ${expected.toLocaleString('en-US')} `)
      return receipts.map(({ id }) => id)
    },
    async [Symbol.asyncDispose]() {
      await bus.stop()
      await storage[Symbol.asyncDispose]?.()
      await data[Symbol.asyncDispose]()
    },
  }
}
