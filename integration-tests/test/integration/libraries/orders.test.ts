import { describe } from '@jest/globals'
import { testOrdersOnPostgres } from '../../../support/libraries/order-suite.ts'
import { pgClients } from '../../../support/libraries/pg-clients.ts'
import { testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()

describe.each([...testedLibraries, ...pgClients.slice(0, 1)])('orders with $name', (library) => {
  testOrdersOnPostgres(library, server, { isTracked: /^postgres\.js|client of pg/u.test(library.name) })
})
