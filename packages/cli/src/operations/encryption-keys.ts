import { printPage, type Invocation } from './invocation.ts'

/** Prints the encryption keys that stored content needs. */
export async function encryptionKeys(invocation: Invocation): Promise<void> {
  printPage(invocation, await invocation.operations.encryptionKeys(), {
    columns: [
      { title: 'key', value: ({ keyId = '(clear text)' }) => keyId },
      { title: 'unfinished', value: ({ unfinished }) => String(unfinished) },
      { title: 'dead letters', value: ({ deadLetters }) => String(deadLetters) },
      { title: 'timers', value: ({ timers }) => String(timers) },
      { title: 'sagas', value: ({ sagas }) => String(sagas) },
      { title: 'retained', value: ({ retained }) => String(retained) },
    ],
    ifEmpty: 'The service stores no content.',
    hint: 'Before you remove a key, also check the other services, the queues of the broker and your backups.',
  })
}
