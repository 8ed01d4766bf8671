import { describeLateWrites } from '../../../support/libraries/late-writes.ts'
import { pgClients } from '../../../support/libraries/pg-clients.ts'
import { onPostgresJs4, testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('a call through', ['postgres'], ({ postgres }) => {
  for (const library of [...pgClients, ...testedLibraries, ...onPostgresJs4])
    describeLateWrites(library, postgres)
})
