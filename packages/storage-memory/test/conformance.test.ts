import { describe, it } from '@jest/globals'
import {
  busStorageConformance,
  dedupConformance,
  operationsConformance,
  registerSuite,
  storeConformance,
} from '@litebus/conformance'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import {
  memoryBinding,
  memoryBusBinding,
  memoryDedupBinding,
  memoryOperationsBinding,
} from './memory-fixture.ts'

useVirtualTime()

registerSuite(storeConformance(memoryBinding), { describe, it })
registerSuite(dedupConformance(memoryDedupBinding), { describe, it })
registerSuite(operationsConformance(memoryOperationsBinding), { describe, it })
registerSuite(busStorageConformance(memoryBusBinding), { describe, it })
