import { InvalidOperationError } from '@litebus/core'
import type { KafkaJsAdmin } from './kafkajs/client-shape.ts'

const groupIdNotFound = 69

/** Deletes a topic, or a group if it exists, with the admin client of either driver. */
export async function deleteWith(
  admin: Pick<KafkaJsAdmin, 'deleteTopics' | 'deleteGroups'>,
  kind: string,
  name: string,
): Promise<void> {
  if (admin.deleteTopics === undefined || admin.deleteGroups === undefined)
    throw new InvalidOperationError(
      `expected a client with deleteTopics and deleteGroups, found another; delete the ${kind} ${name} with Kafka's tools`,
    )
  try {
    await (kind === 'group' ? admin.deleteGroups([name]) : admin.deleteTopics({ topics: [name] }))
  } catch (error) {
    // Both clients wrap the broker's answer for a group.
    const answer = (error as { groups?: { error?: Error & { code?: number } }[] }).groups?.[0]?.error
    if (answer?.code !== groupIdNotFound) throw answer ?? error
  }
}
