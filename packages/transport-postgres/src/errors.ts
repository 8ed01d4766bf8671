import { isLiteBusError, TopologyMismatchError, type Failure } from '@litebus/core'
import { brokerUnavailable, publishFailures } from '@litebus/core/adapter'
import { asMissingPermission } from '@litebus/core/internal'
import { transportCommand } from './command-line.ts'
import type { Connection } from './connection.ts'

const insufficientPrivilege = '42501'
const constraintViolation = '23'
/** The SQLSTATEs of a session that ends, which can happen after its commit. */
const unknownOutcomes = /^(?:08|57P|40003)/u

/** The SQLSTATE or system error code behind an error of the store. */
export function causeOf(error: unknown): unknown {
  return (error as { readonly cause?: { readonly code?: unknown } } | undefined)?.cause?.code
}

/**
 * The failure of a statement that the server has refused and rolled back. Undefined if the statement may have committed,
 * or if a value of one of its messages is at fault, which only publishing each alone can tell.
 */
export function refusalOf(error: unknown): Failure | undefined {
  if (isLiteBusError(error) && error.code !== 'STORE_UNAVAILABLE') return undefined
  const { code, severity } = Object(isLiteBusError(error) ? error.cause : error) as Record<string, unknown>
  if (typeof code !== 'string' || severity === undefined || unknownOutcomes.test(code)) return undefined
  if (code.startsWith(constraintViolation)) return undefined
  return code === insufficientPrivilege || code.startsWith('28')
    ? { category: 'AUTHORIZATION', code: 'POSTGRES_ACCESS_REFUSED' }
    : publishFailures.brokerRefused
}

/** Translates the errors of the store, which a caller would take for an outage of its own storage. */
export async function asTransport<T>(connection: Connection, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) throw error
    if (causeOf(error) !== insufficientPrivilege)
      throw brokerUnavailable('the database of the transport is unavailable', error.message, error.cause)
    const denied = new TopologyMismatchError(
      `expected a role that may create, upgrade and use the schema "${connection.options.schema}", found that PostgreSQL denies access; ` +
        `run \`${transportCommand(connection, 'migrate')}\` as a role that is to own the schema, and grant that role to the role of each service`,
      { cause: error.cause },
    )
    throw asMissingPermission(denied)
  }
}

/** A queue or stream does not exist. */
export function missingQueue(name: string, schema: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected the queue ${name} in schema "${schema}", found none; start its service, or create it with transport.queues.create()`,
  )
}

/** An earlier release has created the schema. */
export function outdatedSchema(connection: Connection): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected the current version of schema "${connection.options.schema}", found an earlier one; run \`${transportCommand(connection, 'migrate')}\`, or set the bus option topology: 'create'`,
  )
}
