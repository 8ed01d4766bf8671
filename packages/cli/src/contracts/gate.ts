/* `--ci`: a finding fails the check unless a team has accepted it, or it is no conflict and the previous files have it too. */
import { hash } from 'node:crypto'
import { checkContracts, keyOf, withRepeats, type ContractFinding } from './check.ts'
import { DocumentNode, isObject } from './document-node.ts'
import type { IsSubset } from './is-subset.ts'
import { readDocument } from './read-file.ts'
import { notes, type Schema } from './read-schema.ts'
import type { Service } from './read-service.ts'
import { subjectOf } from './routes.ts'

/** A finding as `--ci` reports it. */
export interface JudgedFinding extends ContractFinding {
  /** Depends on the finding, and on the current schemas of its contract in both services. */
  readonly id: string
  readonly status: 'failed' | 'accepted' | 'unchanged'
}

/** A service without a previous file is new, and one without a current file has been removed. */
export function judgeContracts(
  services: readonly Service[],
  previous: readonly Service[],
  accepted: ReadonlySet<string>,
  isSubset: IsSubset,
): JudgedFinding[] {
  const [schemasNow, schemasBefore] = [schemaDigests(services), schemaDigests(previous)]
  const stateOf = (finding: ContractFinding, schemasOf: typeof schemasNow): string =>
    keyOf(finding) + (finding.evidence === undefined ? schemasOf(finding) : digestOf(finding.evidence))
  const known = new Set(
    checkContracts(previous.map(copyOf), previous, isSubset, true).map((one) => stateOf(one, schemasBefore)),
  )
  const names = new Set(services.map(({ name }) => name))
  const replaced = previous.map((one) =>
    names.has(one.name) ? one : { ...one, parties: one.parties.filter(({ action }) => action === 'send') },
  )
  const all = checkContracts(services, replaced, isSubset, true)
  const keys = new Set(all.map(keyOf))
  // The previous release of an unchanged reader repeats each conflict as a warning.
  const distinct = all.filter(
    (one) => one.severity !== 'warning' || !keys.has(keyOf({ ...one, severity: 'conflict' })),
  )
  return withRepeats(distinct).map((repeats) => {
    const [finding] = repeats
    const id = digestOf([keyOf(finding), schemasNow(finding)])
    const isUnchanged =
      finding.severity !== 'conflict' && repeats.every((one) => known.has(stateOf(one, schemasNow)))
    return { ...finding, id, status: isUnchanged ? 'unchanged' : accepted.has(id) ? 'accepted' : 'failed' }
  })
}

/** The ids in a file of accepted findings. @throws UsageError that names the file. */
export function readAccepted(path: string): Promise<Set<string>> {
  return readDocument(path, 'write a list of entries with id and reason, or [] for none', (data) => {
    const entries = new DocumentNode(data ?? []).items()
    for (const reason of entries.map((entry) => entry.at('reason')))
      if (reason.text().trim() === '') reason.refuse('why the finding is harmless', 'an empty text')
    return new Set(entries.map((entry) => entry.at('id').text()))
  })
}

/** The file as if it were read again: a schema is not compared with the same object. */
function copyOf(service: Service): Service {
  const copies = new Map(service.parties.map(({ schema }) => [schema, schema && { ...schema }]))
  return {
    ...service,
    parties: service.parties.map((party) => ({ ...party, schema: copies.get(party.schema) })),
  }
}

function schemaDigests(services: readonly Service[]): (finding: ContractFinding) => string {
  const parties = Map.groupBy(
    services.flatMap((service) => service.parties),
    (party) => JSON.stringify([party.service, subjectOf(party)]),
  )
  const digests = new Map<string, string>()
  const digestsOf = (key: string): string =>
    [...new Set(parties.get(key)?.map(({ version, schema }) => digestOf([version, schema])))].sort().join()
  return ({ contract, writer, reader }) =>
    [writer, reader]
      .map((name) => digests.getOrInsertComputed(JSON.stringify([name, contract]), digestsOf))
      .join(' ')
}

function digestOf(value: unknown): string {
  const withNotes = (_: string, one: unknown): unknown =>
    isObject(one) && notes in one ? [Object.entries(one), (one as Schema)[notes]] : one
  return hash('sha256', JSON.stringify(value, withNotes)).slice(0, 16)
}
