import type { Failure } from '../../policies/failure.ts'
import { transportInstruments } from '../telemetry/instruments.ts'
import type { GivenUpLogOptions } from './given-up-log.ts'
import { createLogThrottle } from './log-throttle.ts'

/** A failed attempt that a slow one will follow. */
export interface SlowRetry {
  /** The id of the message. */
  readonly messageId: string
  /** The contract of the message. */
  readonly contractName: string
  /** The step of a workflow, if that has failed. */
  readonly step?: string | undefined
  /** The number of the attempt that has failed. */
  readonly attempt: number
  /** How it has failed. */
  readonly failure: Failure
}

/** Creates the function that counts the slow retries of an outage, and logs one line a minute for each contract. */
export function createOutageLog({
  logger,
  telemetry,
  scope,
  clock,
}: GivenUpLogOptions): (retry: SlowRetry) => void {
  const throttle = createLogThrottle(clock, 60_000)
  const instrument = { ...transportInstruments.slowRetries, scope }
  return ({ failure, ...fields }) => {
    telemetry.count(instrument, 1, { 'litebus.contract': fields.contractName })
    const count = throttle(fields.contractName)
    if (count > 0)
      logger.warn(
        'messages are waiting out an outage of a dependency, for up to 30 attempts: to give up sooner, write maxAttempts or finalErrors',
        { ...fields, ...failure, count },
      )
  }
}
