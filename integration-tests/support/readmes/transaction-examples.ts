import { fileURLToPath } from 'node:url'
import { readExamples, type Example } from './read-examples.ts'

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url))

/** The blocks of the how-to. Each runnable one writes an order and its message to the database that it is given. */
export function readTransactionExamples(): Promise<readonly Example[]> {
  return readExamples(pathOf('../../../docs/how-to/your-transaction.md'), 'your-transaction')
}

/** Stands in for the client that Prisma generates in a user's project. */
export const prismaClient: Pick<Example, 'name' | 'code'> = {
  name: 'generated/prisma/client',
  code: `export * from '${pathOf('../libraries/prisma-client.ts')}'`,
}
