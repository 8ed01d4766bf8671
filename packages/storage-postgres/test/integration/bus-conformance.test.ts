import { describe, it } from '@jest/globals'
import { busStorageConformance, registerSuite } from '@litebus/conformance'
import { postgresBusBinding, postgresServicesBinding } from '../postgres-fixture.ts'

registerSuite(busStorageConformance(postgresBusBinding), { describe, it })
registerSuite(busStorageConformance(postgresServicesBinding), { describe, it })
