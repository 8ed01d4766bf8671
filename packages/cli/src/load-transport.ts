import type { Transport } from '@litebus/core'
import type { PostgresTransport } from '@litebus/transport-postgres'
import { loadExport } from './load-export.ts'
import type { Settings } from './settings.ts'
import { UsageError } from './usage-error.ts'

/** The transport of the module that the settings name, if any. The caller closes it. */
export async function loadTransport({
  transport: path,
  maxMessageBytes,
  transportSchema,
}: Settings): Promise<Transport | undefined> {
  if (path === undefined) return undefined
  if ((maxMessageBytes ?? transportSchema) !== undefined)
    throw new UsageError(
      'expected no --max-message-bytes or --transport-schema with --transport, found one: set it in the module',
    )
  const exported = (await loadExport('transport', path)) as Partial<Transport> | null
  if (exported?.publisher && exported.consumer && exported.close) return exported as Transport
  throw new UsageError(
    `expected ${path} to export a transport, found another value: export the result of a call such as kafkaTransport(…)`,
  )
}

/** Goes by its members, since a module can have its own copy of the package. */
export function isPostgresTransport(transport: Transport): transport is PostgresTransport {
  return transport.system === 'postgresql' && 'queues' in transport && 'schema' in transport
}
