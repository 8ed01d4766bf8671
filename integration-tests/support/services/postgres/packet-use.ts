/* Shows whether the storage uses its packets. It watches the protocol, since a spy on `query` would turn packets off. */
import { afterAll, beforeAll, expect } from '@jest/globals'
import pg from 'pg'

/** What this process has sent to PostgreSQL since the counting began. */
export interface PacketUse extends Disposable {
  roundTrips: number
  /** Transactions of the application whose BEGIN shared a round trip with another statement. */
  sharedBegins: number
  /** Commits behind a prepared completion or checkpoint. */
  preparedCommits: number
  /** Completions of single messages that were sent as text. */
  plainCompletions: number
}

type Message = string | { readonly text?: string; readonly statement?: string } | undefined
type Method = (this: object, message: Message, ...rest: unknown[]) => unknown

/** Counts until the result is disposed of. */
export function countPackets(): PacketUse {
  const prototype = pg.Connection.prototype as unknown as Record<string, Method>
  const scope = new DisposableStack()
  const use = { roundTrips: 0, sharedBegins: 0, preparedCommits: 0, plainCompletions: 0 }
  /** The statements of the current round trip of each connection. A prepared one has its name here. */
  const sent = new WeakMap<object, string[]>()
  const add = (connection: object, text = ''): void => void sent.getOrInsert(connection, []).push(text)
  const end = (connection: object): void => {
    const all = sent.get(connection) ?? []
    sent.delete(connection)
    use.roundTrips += 1
    const isOpening = (text: string): boolean => /^(?:begin|set local)/u.test(text)
    if (all.includes("set local litebus.work = 'open'") && !all.every(isOpening)) use.sharedBegins += 1
    if (all.at(-1) === 'commit' && all.some((text) => text.startsWith('litebus_'))) use.preparedCommits += 1
    if (all.some((text) => /complete_one"?\('/u.test(text))) use.plainCompletions += 1
  }
  const watch = (name: string, listener: (connection: object, message: Message) => void): void => {
    const original = prototype[name] as Method
    prototype[name] = function (message, ...rest) {
      listener(this, message)
      return original.call(this, message, ...rest)
    }
    scope.defer(() => void (prototype[name] = original))
  }
  watch('parse', (connection, message) => {
    add(connection, (message as { text: string }).text)
  })
  watch('bind', (connection, message) => {
    const { statement } = message as { statement?: string }
    if (statement) add(connection, statement)
  })
  watch('query', (connection, text) => {
    add(connection, text as string)
    end(connection)
  })
  watch('sync', end)
  return Object.assign(use, { [Symbol.dispose]: scope.dispose.bind(scope) })
}

/**
 * Fails the surrounding tests if they have completed at least this many messages in transactions, but not by packets. They
 * may complete fewer if `-t` selects one case.
 */
export function expectPacketsInUse(leastCompletions: number): void {
  let use: PacketUse
  beforeAll(() => {
    use = countPackets()
  })
  afterAll(() => {
    use[Symbol.dispose]()
    const { sharedBegins, preparedCommits, plainCompletions } = use
    if (preparedCommits + plainCompletions < leastCompletions) return
    expect({ sharesBegins: sharedBegins > 0, preparesCompletions: preparedCommits > 0 }).toEqual({
      sharesBegins: true,
      preparesCompletions: true,
    })
  })
}
