import { storedVersions } from '@litebus/operations/internal'
import { printPage, type Invocation } from './invocation.ts'

/** Prints the contract versions that the service stores or upcasts. */
export async function versions(invocation: Invocation): Promise<void> {
  const { storage, argument } = invocation
  const all = await storedVersions({ storage })
  const items = all.filter(({ contractName }) => contractName === (argument ?? contractName))
  printPage(invocation, items, {
    columns: [
      { title: 'contract', value: ({ contractName }) => contractName },
      { title: 'version', value: ({ contractVersion }) => contractVersion },
      { title: 'unfinished', value: ({ unfinished }) => unfinished },
      { title: 'dead letters', value: ({ deadLetters }) => deadLetters },
      { title: 'timers', value: ({ timers }) => timers },
      { title: 'results', value: ({ results }) => results },
      { title: 'outbox', value: ({ outbox }) => outbox },
      {
        title: 'upcaster',
        value: ({ unreadable, upcaster = '-' }) => (unreadable.length > 0 ? 'missing' : upcaster),
      },
    ],
    ifEmpty: `The service neither stores nor upcasts ${argument ?? 'any contract'}.`,
    hint: 'The column upcaster describes the running instances, and is - without any. An unused upcaster may go once no sender writes its version, and no outbox, broker queue or waiting saga instance holds it.',
  })
}
