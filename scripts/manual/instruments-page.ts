import { format } from 'prettier'
import { allInstruments, type Instrument } from '../../packages/core/src/util/telemetry/instruments.ts'

export const instrumentsPageUrl = new URL('../../docs/reference/instruments.md', import.meta.url)

/** The reference page, made from the catalogue that the code records through. */
export function instrumentsPage(): Promise<string> {
  const scopes = [...new Set(allInstruments.map(({ scope }) => scope))].toSorted()
  return format(
    `# Instruments

Generated from the catalogue in \`packages/core/src/util/telemetry/instruments.ts\`. Names do not change. A counter moves at the
moment that its description names, and at no other.
${scopes.map(sectionOf).join('')}`,
    { parser: 'markdown', printWidth: 120 },
  )
}

function sectionOf(scope: string): string {
  const instruments = allInstruments.filter((instrument) => instrument.scope === scope)
  const rows = instruments.filter((instrument) => !repeatsInbox(instrument)).map(rowOf)
  const repeated = instruments.filter(repeatsInbox).map(({ name }) => `- \`${name}\`\n`)
  const introduction = 'These have the same kind, meaning and attributes as their counterparts in the inbox:'
  return `
## ${scope}

| instrument | kind | meaning | attributes |
| --- | --- | --- | --- |
${rows.join('\n')}
${repeated.length === 0 ? '' : `\n${introduction}\n\n${repeated.join('')}`}`
}

/** Whether an instrument of the outbox differs only in its name from one of the inbox. */
function repeatsInbox(instrument: Instrument): boolean {
  const name = instrument.name.replace(/^litebus\.outbox\./u, 'litebus.inbox.')
  const asInbox = rowOf({ ...instrument, name })
  return name !== instrument.name && allInstruments.some((other) => rowOf(other) === asInbox)
}

function rowOf({ name, kind, unit, description, attributes }: Instrument): string {
  const names = attributes.map((attribute) => `\`${attribute}\``).join(', ')
  return `| \`${name}\` | ${unit === undefined ? kind : `${kind}, ${unit}`} | ${description} | ${names} |`
}
