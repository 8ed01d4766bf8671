import type { Transport } from '@litebus/core'
import type * as Storage from '@litebus/storage-postgres'
import type * as Internals from '@litebus/storage-postgres/internal'
import { UsageError } from './usage-error.ts'

type TransportFactory = (options: object) => Transport

interface AzureIdentity {
  readonly DefaultAzureCredential: new () => object
}

/** Loads the transport of Amazon SQS. */
export function loadSqs(): Promise<{ sqsTransport: TransportFactory }> {
  return onDemand('@litebus/transport-sqs', '@aws-sdk/client-sqs')
}

/** Loads the transport of Azure Service Bus. */
export function loadServiceBus(): Promise<{ azureServiceBusTransport: TransportFactory }> {
  return onDemand('@litebus/transport-azure-service-bus', '@azure/service-bus')
}

/** Loads the storage for MySQL and MariaDB. */
export function loadMysql(): Promise<{ mysqlStorage: (options: object) => unknown }> {
  return onDemand('@litebus/storage-mysql', 'mysql2')
}

/** Loads the storage for PostgreSQL. An install from git has `pg` only if the user has added it. */
export async function loadPostgres(): Promise<typeof Storage & typeof Internals> {
  const storage = await import('@litebus/storage-postgres').catch(notInstalled('pg'))
  return { ...storage, ...(await import('@litebus/storage-postgres/internal')) }
}

/** Loads the credentials of Microsoft Entra ID. */
export async function loadAzureIdentity(): Promise<AzureIdentity> {
  // A variable, so that compilers and bundlers do not look for the package.
  const name = '@azure/identity'
  return (await import(name).catch(notInstalled(name))) as AzureIdentity
}

/**
 * Imports an optional transport or storage. Its SDK or driver is large, so users install it only if
 * they need it. `scripts/git-install.js` finds calls of this function by name, and rewrites their package names.
 */
async function onDemand<T>(name: string, sdk: string): Promise<T> {
  // An install from git includes every transport, and npm would treat `litebus/…` as a GitHub repository.
  const needed = name.startsWith('@') ? [name, sdk] : [sdk]
  return (await import(name).catch(notInstalled(...needed))) as T
}

/** Turns a module-not-found error into one that names the packages to install. An install from git includes no SDKs. */
export function notInstalled(...names: readonly string[]): (error: NodeJS.ErrnoException) => never {
  return (error) => {
    if (error.code?.endsWith('MODULE_NOT_FOUND') !== true) throw error
    throw new UsageError(
      `expected ${names.join(' and ')} to be installed, found a module missing: npm install ${names.join(' ')}`,
    )
  }
}
