import { readFile } from 'node:fs/promises'
import { expect, it } from '@jest/globals'
import { allInstruments } from '@litebus/core/internal'

interface Dashboard {
  readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[]
}

const file = new URL('../grafana/litebus.json', import.meta.url)

it('the dashboard asks for each instrument with a unit also by the name that OTLP gives it in Prometheus', async () => {
  const { panels } = JSON.parse(await readFile(file, 'utf8')) as Dashboard
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr))
  const suffixes: Readonly<Record<string, string>> = { ms: '_milliseconds', s: '_seconds' }
  const missing = allInstruments.flatMap(({ name, unit = '' }) => {
    const plain = name.replaceAll('.', '_')
    return queries.filter((query) => query.includes(plain) && !query.includes(plain + (suffixes[unit] ?? '')))
  })
  expect(missing).toEqual([])
})
