/* Writes and reads the value of a step. Its notes have a field of their own, so that release 2.0 reads the value as before. */
import type { LogFields } from '@litebus/core'
import type { StepRecord } from '@litebus/core/adapter'
import { createStandIn, NoteError, reviveValue } from '@litebus/core/internal'
import { encodeJobValue, skipFault } from '../../job-values.ts'
import { RunEnd } from '../engine/run-end.ts'
import type { RunScope } from '../scope/run-scope.ts'
import type { StepOutcome } from '../engine/call.ts'

/** Text that may have been a `Date`. A value with such a text always gets notes, which tells it from one of release 2.0. */
const storedTime = /"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"/u

/**
 * Encodes the value of a step whose work has succeeded, and reserves its room among the job's steps.
 *
 * @throws a {@link RunEnd} if the value is too large and `canRollBack` is true. Otherwise, such a value is read as a stand-in.
 */
export function encodeStepValue<TTransaction>(
  { log, obstacles }: RunScope<TTransaction>,
  name: string,
  value: unknown,
  canRollBack: boolean,
): Pick<StepRecord, 'value' | 'valueTypes'> {
  const [room, { maxValueBytes }] = [log.roomFor(name), log]
  const { text, notes, bytes, skipped } = encodeJobValue(value, Math.min(maxValueBytes, room))
  if (skipped !== undefined) {
    const found = room < maxValueBytes ? `${skipped}, which is the room left in all steps` : skipped
    const reason = skipFault(`a value of the step "${name}"`, found)
    if (canRollBack) throw RunEnd.rejected('STEP_VALUE_INVALID', `${reason}. Its transaction was rolled back`)
    obstacles.warn('a step has finished, and its value was not stored: reading it fails', {
      step: name,
      reason,
    })
  }
  log.reserve(name, bytes)
  const isNoted = notes !== undefined || storedTime.test(text)
  return { value: text, valueTypes: isNoted ? JSON.stringify(notes ?? {}) : undefined }
}

/** The outcome of a finished step. */
export function outcomeOf(
  { name, position, value = '', valueTypes }: StepRecord,
  warn: (text: string, fields: LogFields) => void,
): StepOutcome<unknown> {
  if (value === '') return { position, value: undefined }
  if (valueTypes === undefined && storedTime.test(value))
    warn('a step has finished under release 2.0, so its dates are text: pass them to new Date()', {
      step: name,
    })
  try {
    return { position, value: reviveValue(JSON.parse(value), valueTypes && JSON.parse(valueTypes)) }
  } catch (error) {
    if (!(error instanceof NoteError)) throw error
    const reason = `a value that could not be revived (${error.message})`
    return { position, value: createStandIn({ kind: 'skipped', name: reason, content: {} }) }
  }
}
