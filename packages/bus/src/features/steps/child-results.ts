/* The result of a child that its parent has accepted stays accepted, as a signal does. */
import type { MessageContract } from '@litebus/core'
import { acceptedOf, decodeResult, firstResult, withGenerated, type ChildEnd } from '@litebus/core/internal'

type Result = Extract<ChildEnd, { text: string }>

/** Whether a child has ended with a result. */
export function hasResult(end: ChildEnd | null | undefined): end is Result {
  return end != null && 'text' in end
}

/** Adds what the schema makes of a result, unless that is recorded, or the result cannot be decoded here. */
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

/** Decodes a result for one run. */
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

/** The value of a step with children, as it counts towards the limit. Otherwise a schema would halve the room for results. */
export function withoutAccepted(value: string): string {
  if (!value.includes('"accepted":')) return value
  return JSON.stringify(JSON.parse(value), (key, member: unknown) =>
    key === 'accepted' ? undefined : member,
  )
}

function readInput(contract: MessageContract<unknown>, { text, version }: Result): Promise<unknown> {
  return decodeResult({ ...contract, result: true }, text, version)
}
