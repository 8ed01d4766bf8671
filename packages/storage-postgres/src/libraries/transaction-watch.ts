import type { TransactionWatch } from '../transaction/library-client.ts'

/** Listeners of the calls that are under way, by transaction. */
const listeners = new Map<unknown, Set<(event: string) => void>>()

/** Passes a library's event or statement to the watches of its transaction. */
export function notifyWatches(transaction: unknown, event: unknown): void {
  if (typeof event !== 'string') return
  for (const listener of listeners.get(transaction) ?? []) listener(event)
}

/** Watches for an event that rolls back a savepoint of the call. */
export function watchEvents(transaction: unknown, rollsBack: (event: string) => boolean): TransactionWatch {
  let isRolledBack = false
  const listener = (event: string): void => {
    isRolledBack ||= rollsBack(event)
  }
  const all = listeners.get(transaction) ?? new Set()
  listeners.set(transaction, all.add(listener))
  return {
    isRolledBack: () => isRolledBack,
    stop() {
      if (all.delete(listener) && all.size === 0) listeners.delete(transaction)
    },
  }
}

const savepointStatement = /^\s*(savepoint|release|rollback\s+to)\s+(?:savepoint\s+)?([^\s;]+)/i

/** Watches statements for a rollback to a savepoint that is older than the call. */
export function watchStatements(transaction: unknown): TransactionWatch {
  const newer: string[] = []
  return watchEvents(transaction, (sql) => {
    const [, command, name] = savepointStatement.exec(sql) ?? []
    if (command === undefined || name === undefined) return false
    const place = newer.lastIndexOf(name)
    switch (command.toLowerCase()) {
      case 'savepoint':
        newer.push(name)
        return false
      case 'release':
        newer.length = Math.max(place, 0)
        return false
      default:
        newer.length = place + 1
        return place === -1
    }
  })
}
