import { hasTransactionScope } from '@litebus/core/internal'

/** Bus 1.0 and 1.1 do not name themselves. They always pass these options, after they have created their scope. */
const optionsOfBus = ['replaceUnhandled', 'handledElsewhere', 'unknownContractWaitMs', 'clock', 'logger']

/**
 * The ranges of bus 1.0 and 1.1 admit this package beside their own, earlier core. Such a bus never learns the outcome of
 * a handler's transaction, and would commit nested transactions on their own.
 */
export function earlierBusFaults(options: {
  readonly handlers: readonly { readonly transactional?: boolean }[]
}): readonly string[] {
  const isOfBus = optionsOfBus.every((name) => name in options)
  if (!isOfBus || hasTransactionScope() || !options.handlers.some(({ transactional }) => transactional))
    return []
  return [
    'expected @litebus/bus and @litebus/inbox to share the transactions of handlers, found the bus on a separate @litebus/core 1.1 or earlier, where a rollback would keep nested writes: run npm install @litebus/bus@latest @litebus/core@latest (or pnpm add, or yarn add), or restore the earlier lock file',
  ]
}
