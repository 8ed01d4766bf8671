import { readFileSync } from 'node:fs'
import { expect, it } from '@jest/globals'

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')

it.each(['toy-transport.ts', 'toy.test.ts'])('the how-to shows %s as it runs here', (file) => {
  expect(read('../../../../docs/contributing/custom-adapters.md')).toContain(`\`\`\`ts\n${read(file)}\`\`\``)
})
