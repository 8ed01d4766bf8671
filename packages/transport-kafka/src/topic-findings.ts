import { unsafeResource, type Finding } from '@litebus/core/adapter'
import type { DescribedPartition, KafkaDriver } from './driver.ts'

/** The settings of a topic that can lose or stop records, as far as the client can read them. */
export async function topicFindings(
  driver: Pick<KafkaDriver, 'topicSetting' | 'ping'>,
  name: string,
  partitions: readonly DescribedPartition[],
): Promise<Finding[]> {
  const topic = { kind: 'topic', name }
  const setting = (key: string): Promise<string | undefined> =>
    driver.topicSetting(name, key).catch(() => undefined)
  const leaders = new Set(partitions.map(({ leader }) => leader).filter((leader) => leader >= 0))
  const brokers = (await driver.ping().catch(() => undefined)) ?? leaders.size
  const findings: Finding[] = []
  const fewestReplicas = Math.min(...partitions.map(({ replicas = Infinity }) => replicas))
  if (brokers > 1 && fewestReplicas === 1)
    findings.push(
      unsafeResource(
        topic,
        'has one replica, so its messages stop or are lost with one broker',
        'Add replicas with kafka-reassign-partitions.',
      ),
    )
  if (fewestReplicas > 1 && fewestReplicas <= Number(await setting('min.insync.replicas')))
    findings.push(
      unsafeResource(
        topic,
        `needs all of its ${String(fewestReplicas)} replicas for min.insync.replicas, so publishing stops with one broker`,
        'Add replicas with kafka-reassign-partitions.',
      ),
    )
  if ((await setting('cleanup.policy'))?.includes('compact') === true)
    findings.push(
      unsafeResource(
        topic,
        'is compacted, so a late subscriber gets only the last message of each key',
        'Set cleanup.policy to delete.',
      ),
    )
  if (brokers > 1 && (await setting('unclean.leader.election.enable')) === 'true')
    findings.push(
      unsafeResource(
        topic,
        'can elect a leader that lacks confirmed messages',
        'Set unclean.leader.election.enable to false.',
      ),
    )
  return findings
}
