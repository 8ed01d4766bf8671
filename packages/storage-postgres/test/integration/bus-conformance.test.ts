import { describe, it } from '@jest/globals'
import { busStorageConformance, registerSuite } from '@litebus/conformance'
import { postgresBusBinding, postgresServicesBinding } from '../postgres-fixture.ts'

registerSuite(busStorageConformance(postgresBusBinding), { describe, it })

const services = busStorageConformance(postgresServicesBinding)
registerSuite(
  { ...services, cases: services.cases.filter(({ title }) => title.includes('never with another service')) },
  { describe, it },
)
