import { boundCalls } from '@litebus/core/adapter'
import type { KafkaDriver } from './driver.ts'
import type { ResolvedKafkaOptions } from './options.ts'

/** The same driver, with a limit on each question and commit. Publishes have a limit of their own. */
export function boundDriver(driver: KafkaDriver, options: ResolvedKafkaOptions): KafkaDriver {
  const asking = { clock: options.clock, limitMs: options.connectTimeoutMs }
  // The coordinator of a group may be loading its offsets.
  const joining = { ...asking, limitMs: options.joinTimeoutMs }
  return {
    ...driver,
    ...boundCalls(driver, ['describeTopic', 'topicId', 'replicasNeeded', 'ping'], asking),
    ...boundCalls(driver, ['committedOffsets', 'offsetBounds'], joining),
    async join(...given) {
      const member = await driver.join(...given)
      return { ...member, ...boundCalls(member, ['commit', 'leave'], joining) }
    },
  }
}
