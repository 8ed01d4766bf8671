import {
  InboxDispatchError,
  OptionsError,
  type HandlerContext,
  type HandlerResult,
  type AnyMessageHandler,
  type MessageHandler,
} from '@litebus/core'
import {
  copyHandler,
  handlerFaults,
  createContractRegistry,
  type ContractRegistry,
} from '@litebus/core/internal'

/** A handler with its name. */
export interface RegisteredHandler<TTransaction> extends Omit<
  MessageHandler<unknown, TTransaction>,
  'handle'
> {
  /** Handles the message. */
  readonly handle: (
    message: unknown,
    context: HandlerContext<TTransaction>,
  ) => Promise<HandlerResult> | HandlerResult
  /** Name of the handler. */
  readonly name: string
}

type UnnamedHandler<TTransaction> = Omit<RegisteredHandler<TTransaction>, 'name'> & { readonly name?: string }

/** Handlers by contract. */
export interface HandlerRegistry<TTransaction> {
  /** Contracts of the handlers. */
  readonly contracts: ContractRegistry
  /** The handler of a contract. */
  find(contractName: string, contractVersion: number): RegisteredHandler<TTransaction>
}

/**
 * Builds a registry; `find` throws `InboxDispatchError` when a contract has no handler.
 *
 * @throws OptionsError when two handlers share a contract and version, or a name, or when the list is empty.
 */
export function createHandlerRegistry<TTransaction>(
  handlers: readonly AnyMessageHandler<TTransaction>[],
): HandlerRegistry<TTransaction> {
  const given: unknown = handlers
  if (!Array.isArray(given)) {
    throw new OptionsError('handlers', [`expected a list of handlers, found ${typeof handlers}`])
  }
  const strangers = given.flatMap((handler: unknown, index) =>
    handlerFaults(handler).map((fault) => `${fault} (handler at place ${String(index)})`),
  )
  if (strangers.length > 0) throw new OptionsError('handlers', strangers)
  const named = (handlers as unknown as readonly UnnamedHandler<TTransaction>[]).map((handler) => ({
    ...copyHandler(handler),
    name: handler.name ?? handler.contract.name,
  }))
  const faults: string[] = []
  if (named.length === 0) faults.push('expected at least one handler, found none')
  const versionsByName = new Map<string, Set<string>>()
  for (const { name, contract, transactional, maxPerCommit = 1 } of named) {
    if (maxPerCommit > 1 && transactional !== true)
      faults.push(
        `expected maxPerCommit on a transactional handler, found it on ${name}; use defineTransactionalHandler`,
      )
    const contracts = versionsByName.get(name) ?? new Set()
    versionsByName.set(name, contracts.add(contract.name))
    if (contracts.size > 1)
      faults.push(`expected handler names that are unique, found ${name} for several contracts`)
  }
  if (faults.length > 0) throw new OptionsError('handlers', faults)
  const contracts = createContractRegistry(named.map(({ contract }) => contract))
  const byName = new Map<string, Map<number, RegisteredHandler<TTransaction>>>()
  for (const handler of named) {
    const { name, version } = handler.contract
    byName.set(
      name,
      (byName.get(name) ?? new Map<number, RegisteredHandler<TTransaction>>()).set(version, handler),
    )
  }
  return {
    contracts,
    find(contractName, contractVersion) {
      const handler = byName.get(contractName)?.get(contractVersion)
      if (handler !== undefined) return handler
      throw new InboxDispatchError(
        `This instance has no handler of contract ${contractName} version ${String(contractVersion)}`,
      )
    },
  }
}
