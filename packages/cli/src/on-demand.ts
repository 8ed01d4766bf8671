import type { Transport } from '@litebus/core'
import { UsageError } from './usage-error.ts'

type TransportFactory = (options: object) => Transport

/** Loads the transport of Amazon SQS. */
export function loadSqs(): Promise<{ sqsTransport: TransportFactory }> {
  return onDemand('@litebus/transport-sqs', '@aws-sdk/client-sqs')
}

/** Loads the transport of Azure Service Bus. */
export function loadServiceBus(): Promise<{ azureServiceBusTransport: TransportFactory }> {
  return onDemand('@litebus/transport-azure-service-bus', '@azure/service-bus')
}

/**
 * SDKs that weigh more than all the rest are installed by those who need them. `scripts/git-install.js` finds calls of
 * this function by its name, and renames their packages.
 */
async function onDemand<T>(name: string, sdk: string): Promise<T> {
  // An install from git has every transport, and npm would take `litebus/…` for a repository on GitHub.
  const needed = name.startsWith('@') ? [name, sdk] : [sdk]
  return (await import(name).catch(notInstalled(...needed))) as T
}

/** Says what to install where an import finds no module. An install from git brings no SDK at all. */
export function notInstalled(...names: readonly string[]): (error: NodeJS.ErrnoException) => never {
  return (error) => {
    if (error.code?.endsWith('MODULE_NOT_FOUND') !== true) throw error
    throw new UsageError(
      `expected ${names.join(' and ')} to be installed, found a module missing: npm install ${names.join(' ')}`,
    )
  }
}
