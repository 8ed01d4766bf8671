import { describe } from '@jest/globals'
import { describeLateWrites } from '../../../support/libraries/late-writes.ts'
import { describeLibrary } from '../../../support/libraries/library-suite.ts'
import { testOrdersOnPostgres } from '../../../support/libraries/order-suite.ts'
import { otherVersions } from '../../../support/libraries/other-versions.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('a transaction of another version,', ['postgres'], ({ postgres }) => {
  for (const library of otherVersions) {
    describeLibrary(library, postgres)
    describeLateWrites(library, postgres)
    describe(`orders with ${library.name}`, () => {
      testOrdersOnPostgres(library, postgres, { isTracked: true })
    })
  }
})
