/* Whether one handler group can take what one writer sends. */
import { compareSchemas } from './compare-schemas.ts'
import type { IsSubset } from './is-subset.ts'
import { issue, type Issue } from './issue.ts'
import type { Party } from './read-service.ts'
import { checkValues } from './values.ts'

/** The handlers of one contract in one group of one file. */
export type Readers = readonly [Party, ...Party[]]

/** The versions that some parties write, handle or upcast. */
export function versionsOf(parties: readonly Party[]): number[] {
  return [...new Set(parties.flatMap(({ version, upcasts = [] }) => [version, ...upcasts]))].sort(
    (a, b) => a - b,
  )
}

/** The handler that gets a version. Results are read in any version. */
export function readerOf(version: number, readers: Readers): Party | undefined {
  return (
    readers.find((one) => one.version === version) ??
    readers.find((one) => one.kind === 'results' || one.upcasts?.includes(version))
  )
}

/** `sent` has all versions that the writer sends to these readers. */
export function checkPair(
  writer: Party,
  sent: readonly number[],
  readers: Readers,
  isSubset: IsSubset,
): Issue[] {
  const reader = readerOf(writer.version, readers)
  const handled = sent.filter((version) => readerOf(version, readers) !== undefined)
  if (reader === undefined) return checkUnread(writer, readers, handled.length > 0)
  return [
    ...(writer.isEvent === true && handled.some((version) => version < writer.version)
      ? issue(
          'warning',
          `The reader handles versions ${handled.join(' and ')}, so an event that is published in each is handled more than once.`,
          'Publish each event in one version, or make the handler idempotent.',
        )
      : []),
    ...checkSize(writer, reader),
    ...checkPayload(writer, reader, isSubset),
  ]
}

/** Whether the group completes a version without handling it. */
export function ignores([reader]: Readers, version: number): boolean {
  return reader.ignores?.includes(version) === true
}

function checkUnread({ contract, version }: Party, readers: Readers, handlesOther: boolean): Issue[] {
  const isIgnored = ignores(readers, version)
  if (isIgnored && handlesOther) return []
  const known = versionsOf(readers)
  const remedy = known.some((one) => one > version)
    ? `Give the reader upcasters from version ${String(version)} on.`
    : `First deploy the reader with version ${String(version)} and an upcaster.`
  return issue(
    'conflict',
    isIgnored
      ? 'The reader ignores this version, and gets no other.'
      : `The reader takes only version ${known.join(', ')}.`,
    handlesOther
      ? `${remedy} If each message is sent in both versions, list { name: ${JSON.stringify(contract)}, version: ${String(version)} } in its ignoreVersions instead.`
      : remedy,
  )
}

function checkSize({ kind, maxMessageBytes: sent }: Party, { maxMessageBytes: limit = 0 }: Party): Issue[] {
  if (kind === 'local' || sent === undefined || limit === 0 || (sent !== 0 && sent <= limit)) return []
  return issue(
    'conflict',
    `The writer allows ${sent === 0 ? 'any number of' : String(sent)} bytes, and the reader ${String(limit)}.`,
    'Raise maxMessageBytes in the reader first, or lower it in the writer.',
  )
}

/** Compares content type and schema. */
export function checkPayload(writer: Party, reader: Party, isSubset: IsSubset): Issue[] {
  if (writer.contentType !== reader.contentType)
    return issue(
      'conflict',
      `The writer sends ${writer.contentType}, and the reader expects ${reader.contentType}.`,
      'Use the same serializer, or give each version a handler of its own.',
    )
  if (reader.upcasts?.some((from) => from >= writer.version) === true)
    return issue(
      'unchecked',
      `The reader upcasts it to version ${String(reader.version)}.`,
      'Test the upcaster.',
    )
  if (writer.schema === undefined || reader.schema === undefined)
    return issue(
      'unchecked',
      `The ${writer.schema === undefined ? 'writer' : 'reader'} has no JSON Schema.`,
      'Give the contract a schema that implements Standard JSON Schema; in valibot, call toStandardJsonSchema.',
    )
  const ofValues = checkValues(writer.schema, reader.schema)
  if (writer.schema === reader.schema) return ofValues
  const remedies = {
    conflict: `Make the reader accept it first, or raise the version and add ${reader.kind === 'results' ? 'upcastResult' : 'an upcaster'}.`,
    unchecked: 'Compare the two definitions by hand.',
  }
  const ofSchemas = compareSchemas(writer.schema, reader.schema, isSubset).map((one) => ({
    ...one,
    field: one.field || undefined,
    remedy: remedies[one.severity],
  }))
  return [...ofSchemas, ...ofValues]
}
