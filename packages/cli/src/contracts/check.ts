import { checkPair, checkPayload, ignores, readerOf, versionsOf, type Readers } from './check-pair.ts'
import { issue, type Issue } from './issue.ts'
import type { IsSubset } from './is-subset.ts'
import type { Party, Service } from './read-service.ts'
import { crossesBroker, isMessage, routesOf, subjectOf, type Routes } from './routes.ts'
import { lostFields } from './values.ts'

/** An issue with the contract and services that it concerns. */
export interface ContractFinding extends Issue {
  readonly contract: string
  readonly version: number
  readonly writer: string
  readonly reader?: string | undefined
  readonly group?: string | undefined
  /** The side that is a previous release. */
  readonly previous?: 'writer' | 'reader' | undefined
}

interface Context {
  readonly services: readonly Service[]
  readonly now: Routes
  readonly before: Routes
  readonly isSubset: IsSubset
  /** Whether to report what cannot be checked for old instances during a deployment. */
  readonly isThorough: boolean
}

/** Checks the services against each other, and against what their previous releases have written. A finding can repeat. */
export function checkContracts(
  services: readonly Service[],
  previous: readonly Service[],
  isSubset: IsSubset,
  isThorough = false,
): ContractFinding[] {
  const [now, before] = [routesOf(services), routesOf(previous)]
  const unchanged = services.filter(({ name }) => !previous.some((one) => one.name === name))
  const deployed = routesOf([...previous, ...unchanged])
  const context = { services, now, before, isSubset, isThorough }
  const asPrevious =
    (side: 'writer' | 'reader') =>
    (one: ContractFinding): ContractFinding => ({ ...one, previous: side })
  return [
    ...now.writers.flatMap((writer) => [
      ...checkWriter(writer, now, context),
      ...checkHandled(writer, context),
    ]),
    ...now.readers.flatMap((readers) => checkStream(readers, now, now)),
    ...now.readers.flatMap((readers) => checkStream(readers, deployed, now)).map(asPrevious('writer')),
    ...before.writers
      .filter(crossesBroker)
      .flatMap((writer) => checkWriter(writer, before, context))
      .map(asPrevious('writer')),
    ...before.writers.flatMap((writer) => checkLost(writer, now)).map(asPrevious('writer')),
    ...before.readers.flatMap((readers) => checkStored(readers, context)).map(asPrevious('writer')),
    ...now.writers.flatMap((writer) => checkRollout(writer, context)).map(asPrevious('reader')),
  ]
}

/** Equal for the repeats of a finding, in either release. */
export function keyOf(finding: ContractFinding): string {
  const fields = ['severity', 'contract', 'version', 'writer', 'reader', 'group', 'field', 'problem'] as const
  return JSON.stringify(fields.map((name) => finding[name]))
}

/** Groups the repeats, each behind its first. */
export function withRepeats(
  findings: readonly ContractFinding[],
): (readonly [ContractFinding, ...ContractFinding[]])[] {
  return [...Map.groupBy(findings, keyOf).values()] as [ContractFinding, ...ContractFinding[]][]
}

function between(
  writer: Party,
  reader: Pick<Party, 'service' | 'group'> | undefined,
  issues: readonly Issue[],
): ContractFinding[] {
  const names = { contract: subjectOf(writer), version: writer.version, writer: writer.service }
  return issues.map((one) => ({ ...names, reader: reader?.service, group: reader?.group, ...one }))
}

/** Checks a writer and its readers, given all versions that reach those from its process. */
function checkRoute(
  writer: Party,
  ofWriter: Routes,
  readers: Readers,
  ofReaders: Routes,
  isSubset: IsSubset,
): ContractFinding[] {
  const reaches = (one: Party): boolean => one === writer || ofReaders.readersOf(one).includes(readers)
  const sent = versionsOf(ofWriter.writersBeside(writer).filter(reaches))
  return between(writer, readers[0], checkPair(writer, sent, readers, isSubset))
}

function checkWriter(writer: Party, release: Routes, { now, isSubset }: Context): ContractFinding[] {
  return now.readersOf(writer).flatMap((readers) => checkRoute(writer, release, readers, now, isSubset))
}

function checkHandled(writer: Party, { now, services }: Context): ContractFinding[] {
  if (writer.isEvent === true || !isMessage(writer) || now.readersOf(writer).length > 0) return []
  if (writer.kind === 'routed')
    return between(
      writer,
      undefined,
      issue('unchecked', 'No file has a reader with a source.', 'If its reader is a bus, pass its file too.'),
    )
  const service = writer.address ?? writer.service
  const remedy = services.some(({ name }) => name === service)
    ? `Add a handler${writer.kind === 'commands' ? ' whose contract names this receiver' : ''}. If another process has it, pass its file too.`
    : `Pass the file of ${service} too, or correct the receiver.`
  return between(writer, { service }, issue('conflict', 'It has no handler.', remedy))
}

/** Finds a subscriber whose event is published, but only on other streams. */
function checkStream(readers: Readers, release: Routes, now: Routes): ContractFinding[] {
  const [reader] = readers
  const publishers = release.writersLike(reader).filter(({ kind }) => kind === 'stream')
  if (reader.kind !== 'stream' || publishers.some((one) => now.readersOf(one).includes(readers))) return []
  return publishers.flatMap((writer) =>
    between(
      writer,
      reader,
      issue(
        'conflict',
        `It is published on the stream ${String(writer.address)}, and the reader subscribes to ${String(reader.address)}.`,
        'First deploy the reader with the new stream, and the former one in movedFrom.',
      ),
    ),
  )
}

/** Finds the events and fields that a reader got from a previous writer, and will get from none. No error shows that at run time. */
function checkLost(former: Party, now: Routes): ContractFinding[] {
  return now.readersOf(former).flatMap((readers) => {
    const writers = now.writersOf(readers)
    if (writers.length === 0) {
      if (former.isEvent !== true || checkStream(readers, now, now).length > 0) return []
      const remedy = 'If it was renamed, first deploy the reader with a handler for the new name.'
      return between(
        former,
        readers[0],
        issue('warning', 'The reader handles it, and no writer publishes it any more.', remedy),
      )
    }
    const reader = readerOf(former.version, readers)
    const schemas = writers.map(({ schema }) => schema).filter((schema) => schema !== undefined)
    if (reader?.schema === undefined || former.schema === undefined || schemas.length < writers.length)
      return []
    const issues = lostFields(reader.schema, former.schema, schemas).map((field): Issue => ({
      severity: 'warning',
      field,
      problem: 'The reader uses it, and no writer declares it any more.',
      remedy: 'Keep sending it, or first remove it from the reader.',
    }))
    return between(former, reader, issues)
  })
}

/** What a previous release has read may still be in its storage. */
function checkStored(former: Readers, { services, now, isSubset }: Context): ContractFinding[] {
  const latest = former.reduce((a, b) => (b.version > a.version ? b : a))
  const all = now.readersOf(isMessage(latest) ? { ...latest, kind: 'local' } : latest)
  if (all.length === 0) return between(latest, latest, checkRemoved(latest, services))
  const sameGroup = all.filter(([{ group }]) => group === latest.group)
  // A reader's former schema may be wider than anything that was sent, so that of a known sender decides.
  const hasSender = crossesBroker(latest) && now.writersLike(latest).some(crossesBroker)
  return (sameGroup.length > 0 ? sameGroup : all).flatMap((readers) => {
    if (ignores(readers, latest.version) && readers.some(({ version }) => ignores(former, version)))
      return between(
        latest,
        readers[0],
        issue(
          'conflict',
          'Each release ignores the version that the other handles, so both copies of an event can be dropped.',
          'Handle the newer version with an upcaster instead, and make the handler idempotent.',
        ),
      )
    const dropped = versionsOf(former).filter(
      (version) => version < latest.version && !versionsOf(readers).includes(version),
    )
    return [
      ...former.flatMap((old) => {
        const reader = readerOf(old.version, readers)
        if (reader === undefined)
          return old === latest ? between(old, readers[0], checkPair(old, [], readers, isSubset)) : []
        const issues = checkPayload(old, reader, isSubset)
        const remedy =
          'The previous release accepted such messages, and may have stored some. Confirm that none is waiting or a dead letter, or keep accepting them.'
        return between(old, reader, hasSender ? asWarnings(issues, remedy) : issues)
      }),
      ...dropped.flatMap((version) =>
        between(
          { ...latest, version },
          readers[0],
          issue(
            'warning',
            'The upcaster or handler of this version was removed.',
            latest.kind === 'sagas'
              ? 'Keep it while saga instances of this version exist.'
              : 'Confirm with litebus versions that nothing needs it.',
          ),
        ),
      ),
    ]
  })
}

function checkRemoved(old: Party, services: readonly Service[]): Issue[] {
  const isDeclared = services.some(
    ({ name, ignored, removedGroups }) =>
      name === old.service && (ignored.includes(old.contract) || removedGroups.includes(old.group ?? '')),
  )
  return isDeclared || !isMessage(old)
    ? []
    : issue(
        'conflict',
        'Its handler was removed, so its messages and timers would wait.',
        'Keep the handler, or list the contract in ignore.',
      )
}

/** While both releases run, an old instance refuses a changed payload of its own version. Another version waits, unless it is ignored. */
function checkRollout(writer: Party, { now, before, isSubset, isThorough }: Context): ContractFinding[] {
  return before.readersOf(writer).flatMap((readers) => {
    if (ignores(readers, writer.version)) return checkRoute(writer, now, readers, before, isSubset)
    const reader = readerOf(writer.version, readers)
    const remedy =
      'Keep the old fields for one release, or first deploy a reader that accepts the new payload.'
    const issues = reader === undefined ? [] : checkPayload(writer, reader, isSubset)
    return between(writer, reader, asWarnings(issues, remedy, isThorough))
  })
}

/** Makes warnings of the conflicts, with another remedy. */
function asWarnings(issues: readonly Issue[], remedy: string, keepsUnchecked = false): Issue[] {
  return issues.flatMap((one) => {
    if (one.severity !== 'unchecked') return { ...one, remedy, severity: 'warning' }
    return keepsUnchecked ? { ...one, remedy } : []
  })
}
