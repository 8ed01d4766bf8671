import type { AnyMessageHandler, StoredMessage } from '@litebus/core'
import type { Dispatcher } from '@litebus/processing'
import type { HandlerRegistry, RegisteredHandler } from '@litebus/processing/internal'

/** The handlers' own attempts, backoff, final errors and timeout. An older version of a message gets those of the handler that it is upcast to. */
export function handlerOverrides<TTransaction>(
  handlers: readonly AnyMessageHandler<TTransaction>[],
  registry: HandlerRegistry<TTransaction>,
): NonNullable<Dispatcher['overrides']> {
  return {
    all: handlers
      .map(({ contract }) => registry.find(contract.name, contract.version))
      .filter(
        ({ maxAttempts, backoff, finalErrors, timeoutMs, acceptsSteps }) =>
          acceptsSteps === true || (maxAttempts ?? finalErrors ?? backoff ?? timeoutMs) !== undefined,
      ),
    of: (message) => handlerOf(registry, message),
  }
}

/** The handler of a stored message, if it has one. */
export function handlerOf<TTransaction>(
  registry: HandlerRegistry<TTransaction>,
  { contractName, contractVersion }: StoredMessage,
): RegisteredHandler<TTransaction> | undefined {
  try {
    const { name, version } = registry.contracts.resolve(contractName, contractVersion)
    return registry.find(name, version)
  } catch {
    // The dispatch reports the unknown contract.
    return undefined
  }
}
