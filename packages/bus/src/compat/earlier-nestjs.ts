import { hasTransactionScope } from '@litebus/core/internal'

/** The send middleware of `@litebus/nestjs` 1.0 and 1.1, also if minified. Those versions do not name themselves. */
const middlewareOfNest = /^middleware\(.*\.transaction\b.*\.from\b.*\.current\(\).*\.join\(/su

/**
 * Their ranges admit this package beside their own, earlier core. They then never learn that a handler has rolled back,
 * and would let its late sends commit. They create their scope before the bus.
 */
export function earlierNestFaults({
  sendMiddleware = [],
  handlers = [],
  sagas = [],
}: {
  readonly sendMiddleware?: readonly unknown[] | undefined
  readonly handlers?: readonly { readonly transactional?: boolean }[]
  readonly sagas?: readonly unknown[] | undefined
}): readonly string[] {
  if (hasTransactionScope() || !sendMiddleware.some((one) => middlewareOfNest.test(String(one)))) return []
  if (sagas.length === 0 && !handlers.some(({ transactional }) => transactional)) return []
  return [
    'expected @litebus/nestjs and @litebus/bus to share the transactions of handlers, found the module on a separate @litebus/core 1.1 or earlier, where a handler could send after its rollback: run npm install @litebus/nestjs@latest @litebus/core@latest (or pnpm add, or yarn add), or restore the earlier lock file',
  ]
}
