/* The errors with which the libraries refuse a statement after the end of its transaction. A text is compared only if it has no code. */
import type { IsRefusal } from '../transaction/library-client.ts'

const ofKysely: ReadonlySet<string> = new Set([
  'Transaction is already committed',
  'Transaction is already committing',
  'Transaction is already rolled back',
  'Transaction is in an unknown state',
  'Transaction was aborted',
])

export const isKyselyRefusal: IsRefusal = ({ message }) => ofKysely.has(message)

export const isKnexRefusal: IsRefusal = ({ message }) =>
  message.startsWith('Transaction query already complete')

export const isSequelizeRefusal: IsRefusal = ({ message }) =>
  /^(?:commit|rollback) has been called on this transaction/u.test(message)

/** The name of this error is that of its class, which a minifier changes. */
export const isTypeOrmRefusal: IsRefusal = ({ message }) =>
  message.startsWith('Query runner already released')

/** Prisma has `P2028` up to version 7. */
export const isPrismaRefusal: IsRefusal = ({ code }) =>
  code === 'P2028' || code === 'RUNTIME.TRANSACTION_CLOSED' || code === 'RUNTIME.TRANSACTION_TIMEOUT'

/** Version 3 refuses nothing. */
export const isPostgresJsRefusal: IsRefusal = ({ code }) =>
  code === 'UNSAFE_TRANSACTION' || code === 'TRANSACTION_ROLLED_BACK'
