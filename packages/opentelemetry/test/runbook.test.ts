import { readFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'

const read = (path: string): string => readFileSync(new URL(`../${path}`, import.meta.url), 'utf8')

test('each alert leads to a section of a file that is installed with the package', () => {
  const { files } = JSON.parse(read('package.json')) as { readonly files: readonly string[] }
  const alerts = read('prometheus/alerts.yml').split('- alert:').slice(1)
  expect(alerts.length).toBeGreaterThan(0)
  for (const alert of alerts) {
    const [, path = '', section] =
      /runbook: 'node_modules\/@litebus\/opentelemetry\/(.+)#(.+)'/.exec(alert) ?? []
    expect(files).toContain(path.split('/')[0])
    const headings = read(path).match(/(?<=^## ).+/gm) ?? []
    expect(headings.map((text) => text.toLowerCase().replaceAll(' ', '-'))).toContain(section)
  }
})
