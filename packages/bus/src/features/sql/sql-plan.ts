import { defineContract } from '@litebus/core'
import { isolateLogger, sqlRequests } from '@litebus/core/internal'
import { cipherOf } from '@litebus/processing/internal'
import type { ResolvedBusOptions } from '../../plan/bus-options.ts'
import { distinct, type BusPlan, type PlanRule } from '../../plan/plan.ts'
import type { Route } from '../../send/route.ts'
import { requestHandler } from './request-handler.ts'

/** Adds a handler for the requests of each contract in `fromSql`. */
export function withSqlHandlers<TTransaction>(
  options: ResolvedBusOptions<TTransaction>,
): ResolvedBusOptions<TTransaction> {
  const { fromSql = [], publishes, storage, worker, groups } = options
  if (fromSql.length === 0) return options
  const handlers = distinct(fromSql.map((contract) => defineContract(contract))).map((contract) =>
    requestHandler<TTransaction>(
      contract,
      {
        method: publishes.some(({ name }) => name === contract.name) ? 'publish' : 'send',
        transactional: storage.lendsTransactions !== false,
      },
      isolateLogger(options.logger),
    ),
  )
  // A filter of the worker names the application's contracts, and would exclude all requests.
  const filter = worker?.contracts && { contracts: handlers.map(({ contract }) => contract.name) }
  return {
    ...options,
    handlers: [...options.handlers, ...handlers],
    groups: { ...groups, [sqlRequests.group]: { ...filter, ...groups[sqlRequests.group] } },
  }
}

/** SQL can request only what the bus can send, and nothing that has to be encrypted at rest. */
export const sqlRule: PlanRule = ({ options, local }) => {
  const { fromSql = [], sends, publishes, transport, encryption, storage } = options
  const own = local.filter(({ stream }) => transport === undefined || stream === undefined)
  const sendable = [...publishes, ...sends, ...own]
  const faults = fromSql
    .filter(({ name, version }) => !sendable.some((one) => one.name === name && one.version === version))
    .map(
      ({ name, version }) =>
        `expected contracts in fromSql that this bus sends, found ${name} version ${String(version)}; list it in publishes or sends too`,
    )
  if (fromSql.length > 0 && storage.sendsFromSql === false)
    faults.push(
      'expected a storage that can send from SQL for fromSql, found one that cannot, such as that for MySQL; send these messages from TypeScript',
    )
  if (fromSql.length > 0 && cipherOf(encryption).encrypts)
    faults.push(
      'expected no fromSql beside encryption.currentKey, since enqueue stores its payload in clear text; send these messages from TypeScript',
    )
  return { faults }
}

/**
 * Exempts requests from `requireTransaction` if the storage lends no transaction to their handler. They have committed
 * with their caller's data, and their fixed ids absorb a repeated send.
 */
export function routeWithSql<TTransaction>(
  plan: BusPlan<TTransaction>,
  routeOf: (plan: BusPlan<TTransaction>) => Route<TTransaction>,
): Route<TTransaction> {
  const { options, storage } = plan
  const route = routeOf(plan)
  if (options.fromSql === undefined || storage.lendsTransactions) return route
  const exempt = routeOf({ ...plan, options: { ...options, requireTransaction: false } })
  return (outgoing) =>
    outgoing.options.from?.handler.startsWith(sqlRequests.prefix) === true
      ? exempt(outgoing)
      : route(outgoing)
}
