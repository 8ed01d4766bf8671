import { describeOutboxToInbox } from '../../../support/transports/outbox-to-inbox-suite.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

await describeOutboxToInbox(testedTransports.filter(({ remote }) => remote))
