import { isDeepStrictEqual, types } from 'node:util'
import type { AnyMessageHandler } from '@litebus/core'
import { defaultGroup } from '@litebus/core/internal'
import type { HandlerMethod } from './discovery.ts'
import type { LiteBusModuleOptions } from './types.ts'

/** Nest's metadata keys, by the decorator that sets them. */
const enhancers = {
  UseGuards: '__guards__',
  UseInterceptors: '__interceptors__',
  UsePipes: '__pipes__',
  UseFilters: '__exceptionFilters__',
}

/** What is wrong with a method itself, whatever the other handlers are. */
export function methodFaults(method: HandlerMethod, module: LiteBusModuleOptions): string[] {
  const { implementation, options } = method
  if (implementation === undefined)
    return ['expected an instance method, found a static method or a property; make it an instance method']
  if ((options.contract as unknown) === undefined)
    return [
      'expected a contract, found undefined; if the import is circular, move the contract to a file of its own',
    ]
  return [
    ...Object.entries(enhancers)
      .filter(([, key]) => Reflect.hasMetadata(key, implementation))
      .map(
        ([name]) =>
          `expected no @${name}(), which does not apply to messages, found one; use the option middleware`,
      ),
    ...transactionFaults(method, module),
  ]
}

function transactionFaults(
  { implementation, options: { transactional, maxPerCommit = 1 }, isBatch, steps }: HandlerMethod,
  { storage, transactionHost = false, sendOnly }: LiteBusModuleOptions,
): string[] {
  if (sendOnly === true) return []
  // A run that waits never returns, so a transaction around it would stay open.
  if (steps !== undefined && transactionHost !== false && types.isProxy(implementation))
    return [
      'expected a method with steps that no decorator such as @Transactional() wraps, found a wrapped one; remove the decorator, and use context.transactionalStep',
    ]
  if (maxPerCommit > 1 && transactionHost !== false)
    return [
      'expected no maxPerCommit beside transactionHost, which opens one transaction per message; remove it, or use @OnBatch',
    ]
  const needsLending = isBatch || (transactional === true && transactionHost === false)
  if (needsLending && storage.lendsTransactions === false) {
    const remedy = isBatch
      ? 'use @OnMessage'
      : 'pass transactionHost to the module, or remove transactional and call context.completeIn(transaction)'
    return [
      `expected a storage that opens transactions for handlers, found one that leaves that to the ORM; ${remedy}`,
    ]
  }
  // `@Transactional()` sets no metadata, but replaces the method with a proxy.
  if (transactionHost !== false && !isBatch && transactional === undefined && types.isProxy(implementation))
    return [
      'expected the option transactional on a method that a decorator such as @Transactional() wraps, found none; set transactional: true to commit its effects with the message, or false to allow them to repeat',
    ]
  return []
}

/** The conflicts of a method with the methods before it. */
export function conflictFaults(
  { options, classGroup }: HandlerMethod,
  earlier: readonly HandlerMethod[],
): string[] {
  return earlier.flatMap((other) => {
    if (registrationOf(other.options) === registrationOf(options))
      return `expected one handler of ${registrationOf(options)}, found ${other.label} too; give each its own group, and list each class in one module only`
    if (classGroup?.options === undefined || other.classGroup?.options === undefined) return []
    return classGroup.name === other.classGroup.name && !isDeepStrictEqual(classGroup, other.classGroup)
      ? `expected one set of options for group ${classGroup.name}, found another at ${other.label}; give them to one @HandlerGroup only`
      : []
  })
}

function registrationOf({
  contract,
  group = defaultGroup,
}: Pick<AnyMessageHandler, 'contract' | 'group'>): string {
  return `${contract.name} version ${String(contract.version)} in group ${group}`
}
