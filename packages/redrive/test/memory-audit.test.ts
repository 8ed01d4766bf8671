import { describe, it } from '@jest/globals'
import { busStorageConformance, registerSuite } from '@litebus/conformance'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryAudit } from '../src/index.ts'

const unused = (): Promise<never> => Promise.reject(new Error('expected the cases to use only the audit'))

const suite = busStorageConformance({
  adapter: 'memory audit',
  capabilities: { redriveAudit: true },
  open: () =>
    Promise.resolve({
      storage: { ...memoryStorage(), redriveAudit: memoryAudit() },
      another: unused,
      begin: unused,
      withoutTransaction: unused,
      pass: unused,
    }),
})
registerSuite(
  { ...suite, cases: suite.cases.filter(({ title }) => title.startsWith('redrive audit:')) },
  { describe, it },
)
