import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { registerKit } from '../register-kit.ts'

await describeWithServices('the conformance kit on MySQL with leaseOnWrite', ['mysql'], ({ mysql }) => {
  registerKit(mysql, { leaseOnWrite: true })
})
