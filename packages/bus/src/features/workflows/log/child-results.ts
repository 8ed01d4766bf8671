/*
 * Keeps the result of a child the same in each run of its parent.
 *
 * Each run validates the stored result again, and the schema may answer differently each time. It can
 * generate new defaults, or refuse a value that it has accepted before, such as a date that must be in the
 * future. So the parent records what the schema returned the first time, in the field `accepted`. Signals
 * work in the same way.
 */
import type { MessageContract } from '@litebus/core'
import { acceptedOf, firstResult, withGenerated } from '@litebus/core/internal'
import { decodeResult, type ChildEnd } from '@litebus/processing/internal'

type Result = Extract<ChildEnd, { text: string }>

/** Whether a child has ended with a result. */
export function hasResult(end: ChildEnd | null | undefined): end is Result {
  return end != null && 'text' in end
}

/**
 * Decodes a child's result with the contract's `result` schema, and records the schema's output in the field
 * `accepted`. Returns `end` unchanged if that field is already present, if the contract has no `result` schema, or if
 * the result cannot be decoded, for example because it has a newer version than `contract`.
 */
export async function withAccepted(
  contract: MessageContract<unknown>,
  end: ChildEnd | null,
): Promise<ChildEnd | null> {
  const { version, result: schema = true } = contract
  if (schema === true || !hasResult(end) || end.accepted !== undefined || (end.version ?? version) > version)
    return end
  try {
    const accepted = acceptedOf(
      await readInput(contract, end),
      await decodeResult(contract, end.text, end.version),
    )
    return { ...end, accepted: { ...accepted, version } }
  } catch {
    return end
  }
}

/**
 * Decodes the result of a child so that each run of the parent gets the same value. Each run decodes the result
 * again, so a schema default such as a random id would differ. Such values are therefore taken from `end.accepted`,
 * which records the schema's output in the first run that read the result. If the schema now refuses the result, the
 * recorded value is returned.
 */
export async function resultOf(contract: MessageContract<unknown>, end: Result): Promise<unknown> {
  const { text, version, accepted } = end
  try {
    return withGenerated(await decodeResult(contract, text, version), accepted ?? {})
  } catch (error) {
    const first =
      accepted?.version === contract.version
        ? await firstResult(accepted, () => readInput(contract, end))
        : undefined
    if (first === undefined) throw error
    return first.message
  }
}

/**
 * Removes the `accepted` fields from the stored value of a step with children, to measure its size. If the child's
 * contract has a `result` schema, `accepted` records the validated copy of the child's result, which can be as large
 * as the result itself. Counting both towards the size limit would halve the room for results.
 */
export function withoutAccepted(value: string): string {
  if (!value.includes('"accepted":')) return value
  return JSON.stringify(JSON.parse(value), (key, member: unknown) =>
    key === 'accepted' ? undefined : member,
  )
}

function readInput(contract: MessageContract<unknown>, { text, version }: Result): Promise<unknown> {
  return decodeResult({ ...contract, result: true }, text, version)
}
