import { format } from 'prettier'
import { allInstruments, type Instrument } from '@litebus/core/adapter'

export const instrumentsPageUrl = new URL('../../../docs/reference/instruments.md', import.meta.url)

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
  const rows = allInstruments.filter((instrument) => instrument.scope === scope).map(rowOf)
  return `
## ${scope}

| instrument | kind | meaning | attributes |
| --- | --- | --- | --- |
${rows.join('\n')}
`
}

function rowOf({ name, kind, unit, description, attributes }: Instrument): string {
  const names = attributes.map((attribute) => `\`${attribute}\``).join(', ')
  return `| \`${name}\` | ${unit === undefined ? kind : `${kind}, ${unit}`} | ${description} | ${names} |`
}
