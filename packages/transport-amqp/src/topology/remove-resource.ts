import { InvalidOperationError } from '@litebus/core'
import { missingPermission, type TopologyResource } from '@litebus/core/adapter'
import type { AmqpDriverConnection } from '../driver.ts'
import { onScratchChannel } from '../scratch-channel.ts'
import { readServerClose } from '../server-close.ts'

/** Deletes a queue or an exchange, if it exists. A binding disappears with either. */
export async function removeResource(
  driver: AmqpDriverConnection,
  { kind, name }: TopologyResource,
): Promise<void> {
  if (kind === 'binding') return
  const method = kind === 'queue' ? 'deleteQueue' : 'deleteExchange'
  try {
    await onScratchChannel(driver, async (channel) => {
      if (channel[method] === undefined)
        throw new InvalidOperationError(
          `expected a client with ${method}, found another; delete ${name} with the broker's tools`,
        )
      await channel[method](name)
    })
  } catch (error) {
    throw readServerClose(error).isForbidden ? missingPermission('configure', name) : error
  }
}
