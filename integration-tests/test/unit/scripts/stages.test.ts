import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from '@jest/globals'
import { stagesOf } from '../../../../scripts/stages/plan.ts'
import { describeOtherParts, readSelection } from '../../../../scripts/stages/selection.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

describe('the test command', () => {
  test('runs the tiers that need only Node by default, and says what the others need', () => {
    const stages = readSelection([])
    expect(stagesOf(stages, '').map(({ name }) => name)).toEqual(['build', 'unit', 'integration'])
    expect(describeOtherParts(stages)).toMatch(/pnpm test brokers +needs RabbitMQ/)
  })

  test('rejects an unknown stage instead of running fewer tests', () => {
    expect(() => readSelection(['unit', 'broker'])).toThrow('found broker:')
  })

  test.each(['check', 'packaging'] as const)('finishes the build before %s', (stage) => {
    expect(stagesOf([stage], '')[0]).toMatchObject({ name: 'build', inBackground: false })
  })

  test('runs every test file exactly once with all stages, except the long tests', () => {
    const listed = stagesOf(readSelection(['all']), '')
      .filter(({ jestResults }) => jestResults !== undefined)
      .flatMap(({ command, args }) => {
        const listing = [...args.filter((arg) => !arg.startsWith('--outputFile')), '--listTests']
        return JSON.parse(
          execFileSync(command, listing, { cwd: root, encoding: 'utf8', stdio: 'pipe' }),
        ) as string[]
      })
    const files = globSync('{packages/*,integration-tests}/test/**/*.test.ts', { cwd: root })
      .filter((file) => !file.includes('/test/long/'))
      .map((file) => join(root, file))
    expect(listed.toSorted()).toEqual(files.toSorted())
  })
})
