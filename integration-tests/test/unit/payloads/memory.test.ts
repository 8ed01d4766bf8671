import { describe } from '@jest/globals'
import { memoryStorage } from '@litebus/storage-memory'
import { describeValues } from '../../../support/payloads/describe-values.ts'

describe('values of messages in memory', () => {
  describeValues(() => memoryStorage().inbox)
})
