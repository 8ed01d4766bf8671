/* Which readers get the messages of a writer. */
import type { Readers } from './check-pair.ts'
import type { Party, Service } from './read-service.ts'

/** The writers and readers of some files. */
export interface Routes {
  readonly writers: readonly Party[]
  readonly readers: readonly Readers[]
  /** The writers of the same contract, on any channel. */
  writersLike(party: Party): readonly Party[]
  /** Those of them in the same file. Only they can send one event in several versions. */
  writersBeside(writer: Party): readonly Party[]
  /** The handler groups that get what a writer sends. */
  readersOf(writer: Party): readonly Readers[]
  /** The writers that reach a handler group. */
  writersOf(readers: Readers): readonly Party[]
}

/** A contract's name. The result of a job and the state of a saga are apart from its messages. */
export function subjectOf({ contract, kind }: Party): string {
  if (kind === 'results') return `${contract} (result)`
  return kind === 'sagas' ? `${contract} (state)` : contract
}

/** Whether it is about messages, and not about results or states. */
export function isMessage({ kind }: Party): boolean {
  return kind !== 'results' && kind !== 'sagas'
}

/** Whether its channel is on the broker. */
export function crossesBroker(party: Party): boolean {
  return isMessage(party) && party.kind !== 'local'
}

/** Indexes the files by contract. */
export function routesOf(services: readonly Service[]): Routes {
  const writers = services.flatMap(({ parties }) => parties.filter(({ action }) => action === 'send'))
  const readers = services.flatMap(({ parties }) => {
    const own = parties.filter(({ action }) => action === 'receive')
    return [...Map.groupBy(own, (one) => `${subjectOf(one)} ${one.group ?? ''}`).values()] as [
      Party,
      ...Party[],
    ][]
  })
  const writersBySubject = Map.groupBy(writers, subjectOf)
  const fileOf = new Map(services.flatMap((file) => file.parties.map((party) => [party, file] as const)))
  const writersLike: Routes['writersLike'] = (party) => writersBySubject.get(subjectOf(party)) ?? []
  const readersBySubject = Map.groupBy(readers, ([first]) => subjectOf(first))
  const withQueue = new Set(
    readers.flat().flatMap(({ kind, service }) => (kind === 'commands' ? service : [])),
  )
  const reaches = ({ kind, address, service }: Party, reader: Party): boolean => {
    if (kind === 'commands')
      return reader.service === address && (withQueue.has(address) || reader.hasSource === true)
    if (kind === 'stream' && reader.kind === 'stream')
      return [reader.address, reader.movedFrom].includes(address)
    return kind === 'stream' || kind === 'routed' ? reader.hasSource === true : reader.service === service
  }
  const readersOf: Routes['readersOf'] = (writer) => {
    const groups = readersBySubject.get(subjectOf(writer)) ?? []
    // A message that reaches a service goes to all of its groups that handle the contract.
    const reached = new Set(
      groups.flat().flatMap((reader) => (reaches(writer, reader) ? reader.service : [])),
    )
    return groups.filter(([{ service }]) => reached.has(service))
  }
  const links = Map.groupBy(
    writers.flatMap((writer) => readersOf(writer).map((group) => ({ writer, group }))),
    ({ group }) => group,
  )
  return {
    writers,
    readers,
    writersLike,
    writersBeside: (writer) => writersLike(writer).filter((one) => fileOf.get(one) === fileOf.get(writer)),
    readersOf,
    writersOf: (group) => links.get(group)?.map(({ writer }) => writer) ?? [],
  }
}
