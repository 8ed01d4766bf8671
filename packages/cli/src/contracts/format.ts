import { defaultGroup } from '@litebus/core/internal'
import { paragraph, plain, table, type Terminal } from '../terminal.ts'
import type { CatalogEntry, Participant } from './catalog.ts'
import type { ContractFinding } from './check.ts'
import type { JudgedFinding } from './gate.ts'

/** One line per writer or reader, so that a terminal cuts off no list. */
export function catalogTable(catalog: readonly CatalogEntry[], terminal: Terminal): string {
  const rows = catalog.flatMap((entry) =>
    Array.from({ length: Math.max(entry.writers.length, entry.readers.length) }, (_, line) => ({
      ...entry,
      line,
    })),
  )
  const cell = (all: readonly Participant[], line: number): string => {
    const one = all[line]
    if (one === undefined) return line === 0 ? '-' : ''
    return `${nameOf(one.service, one.group)} ${versionsOf(one)}`
  }
  return table(
    rows,
    [
      { title: 'contract', value: ({ contract }) => contract },
      { title: 'channel', value: ({ kind, address = '' }) => `${kind} ${address}` },
      { title: 'writers', value: ({ writers, line }) => cell(writers, line) },
      { title: 'readers', value: ({ readers, line }) => cell(readers, line) },
    ],
    terminal,
  )
}

/** A Mermaid flowchart from the writers through each contract to its readers. */
export function catalogDiagram(catalog: readonly CatalogEntry[]): string {
  const services = [
    ...new Set(
      catalog.flatMap(({ writers, readers }) => [...writers, ...readers].map(({ service }) => service)),
    ),
  ].sort()
  const idOf = ({ service }: Participant): string => `s${String(services.indexOf(service))}`
  const edge = (one: Participant): string =>
    `-->|${label((one.group ?? defaultGroup) === defaultGroup ? versionsOf(one) : `${String(one.group)} ${versionsOf(one)}`)}|`
  return [
    'flowchart LR',
    ...services.map((name, index) => `s${String(index)}[${label(name)}]`),
    ...catalog.flatMap(({ contract, writers, readers }, index) => [
      `c${String(index)}([${label(contract)}])`,
      ...writers.map((one) => `${idOf(one)} ${edge(one)} c${String(index)}`),
      ...readers.map((one) => `c${String(index)} ${edge(one)} ${idOf(one)}`),
    ]),
  ].join('\n  ')
}

/** All findings, and their numbers. */
export function reportOf(findings: readonly ContractFinding[]): string {
  const count = (severity: string): string =>
    String(findings.filter((one) => one.severity === severity).length)
  const summary = `Conflicts: ${count('conflict')}, warnings: ${count('warning')}, unchecked: ${count('unchecked')}.`
  return [...findings.map(findingText), summary].join('\n\n')
}

/** The findings that fail, each with the entry that would accept it. `blind` has the contracts without a JSON Schema. */
export function gateReportOf(
  findings: readonly JudgedFinding[],
  unused: readonly string[],
  blind: readonly string[],
): string {
  const of = (status: JudgedFinding['status']) => findings.filter((one) => one.status === status)
  const [failed, accepted, unchanged] = [of('failed'), of('accepted'), of('unchanged')]
  const entryOf = ({ id, contract, field }: JudgedFinding): string =>
    plain(JSON.stringify({ id, contract, field, reason: '' }))
  const listed = (text: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [plain(`${text}: ${names.join(', ')}`, 2000)]
  return [
    ...listed('Without a JSON Schema, so that no change is seen', blind),
    ...listed('Accepted entries that no longer apply, and can be removed', unused),
    ...failed.map((one) => `${findingText(one)}\n  If it is harmless, add to --accepted: ${entryOf(one)}`),
    `Failed: ${String(failed.length)}, accepted: ${String(accepted.length)}, unchanged: ${String(unchanged.length)}.`,
  ].join('\n\n')
}

/** A heading with the contract and the services, then the problem and its remedy. */
function findingText(finding: ContractFinding): string {
  const { severity, contract, version, writer, reader, group, field, previous, problem, remedy } = finding
  const release = (side: typeof previous): string => (previous === side ? ' (previous release)' : '')
  const to = reader === undefined ? '' : ` to ${nameOf(reader, group)}${release('reader')}`
  const heading = `${severity}: ${contract} v${String(version)} from ${writer}${release('writer')}${to}`
  return paragraph(field === undefined ? heading : `${heading}, field ${field}`, problem, remedy)
}

function nameOf(service: string, group: string = defaultGroup): string {
  return group === defaultGroup ? service : `${service}/${group}`
}

function versionsOf({ versions }: Participant): string {
  return `v${versions.join(',')}`
}

/** Entity codes keep Mermaid from reading a name as syntax, Markdown or HTML. */
function label(text: string): string {
  return `"${plain(text).replaceAll(/[^A-Za-z\d .,-]|^-|(?<=^\d+|www)\./gu, (character) => `#${String(character.codePointAt(0))};`)}"`
}
