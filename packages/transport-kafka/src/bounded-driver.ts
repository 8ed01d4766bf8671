import { boundCalls, type AnswerLimits } from '@litebus/core/adapter'
import type { KafkaDriver } from './driver.ts'

const questions = [
  'createTopic',
  'remove',
  'describeTopic',
  'identifyTopic',
  'topicSetting',
  'countMembers',
  'committedOffsets',
  'offsetBounds',
  'ping',
] as const

/** Wraps the driver with a timeout on each lookup, commit and leave. Publishes have their own timeout. */
export function boundDriver(driver: KafkaDriver, limits: AnswerLimits): KafkaDriver {
  return {
    ...driver,
    ...boundCalls(driver, questions, limits),
    async join(...given) {
      const member = await driver.join(...given)
      return { ...member, ...boundCalls(member, ['commit', 'leave'], limits) }
    },
  }
}
